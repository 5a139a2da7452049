// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import static io.tagbahn.client.TestShop.FAST_PAYMENT;
import static io.tagbahn.client.TestShop.NS;
import static io.tagbahn.client.TestShop.ports;
import static io.tagbahn.client.TestShop.provider;
import static io.tagbahn.client.TestShop.rules;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** The mark of a copy that is not following the catalog, in virtual time. */
class CatalogLagTest {

    private final SimulatedInference client = new SimulatedInference(rules(""));

    private SemanticAnswer answerAfter(Supplier<SemanticAnswer> query, int millis) {
        client.timer.run(Duration.ofMillis(millis));
        return query.get();
    }

    @Test
    void copyFindsNewProvidersWhileItsNodeLoadsTheCatalog() {
        client.node.register(1, provider("acme", 1));
        var fast = client.follow(FAST_PAYMENT);
        client.node.offersAdditions = true;
        client.node.catalogReloaded = new CompletableFuture<>();
        client.timer.run(Duration.ofSeconds(20));

        client.node.register(2, provider("giro", 1));
        SemanticAnswer behind = answerAfter(fast, 2_000);

        assertThat(ports(behind)).containsExactly(1, 2);
        assertThat(behind.freshness().stale()).isTrue();
    }

    @Test
    void answersStayStaleUntilTheyHaveTheProvidersThatTheCopyMissed() {
        client.node.register(1, provider("acme", 1));
        List<Supplier<SemanticAnswer>> queries = List.of(
                client.follow(FAST_PAYMENT),
                client.follow(SparqlSelector.parse("SELECT ?provider { ?provider <" + NS + "settlementDays> 1 }")));
        client.node.catalogReloaded = new CompletableFuture<>();
        client.timer.run(Duration.ofSeconds(1));
        client.node.register(2, provider("giro", 1));
        client.timer.run(Duration.ofSeconds(2));

        client.node.catalogReloaded.complete(null);

        client.throughout(
                Duration.ofSeconds(1),
                () -> assertThat(queries)
                        .map(SimulatedInference::answer)
                        .allMatch(answer ->
                                answer.freshness().stale() || ports(answer).contains(2)));
        assertThat(queries)
                .map(SimulatedInference::answer)
                .noneMatch(answer -> answer.freshness().stale());
    }

    @Test
    void answersAreStaleFromHalfASecondAfterThePositionExpiredUntilTheCopyHasResumed() {
        client.node.register(1, provider("acme", 1));
        var fast = client.follow(FAST_PAYMENT);

        client.node.catalogReloaded = new CompletableFuture<>();
        assertThat(answerAfter(fast, 400).freshness().stale()).isFalse();
        client.node.register(2, provider("giro", 1));
        SemanticAnswer behind = answerAfter(fast, 300);
        assertThat(ports(behind)).containsExactly(1);
        assertThat(behind.freshness().stale()).isTrue();

        client.node.catalogReloaded.complete(null);
        SemanticAnswer resumed = answerAfter(fast, 1_000);
        assertThat(ports(resumed)).containsExactly(1, 2);
        assertThat(resumed.freshness().stale()).isFalse();
    }
}
