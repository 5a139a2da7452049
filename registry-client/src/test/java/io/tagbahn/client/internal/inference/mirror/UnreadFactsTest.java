// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import static io.tagbahn.client.TestShop.cheapest;
import static io.tagbahn.client.TestShop.fact;
import static io.tagbahn.client.TestShop.offer;
import static io.tagbahn.client.TestShop.ports;
import static io.tagbahn.client.TestShop.priceList;
import static io.tagbahn.client.TestShop.selector;
import static io.tagbahn.client.internal.inference.copy.SimulatedInference.answer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.client.TestShop;
import io.tagbahn.client.internal.inference.copy.SimulatedInference;
import io.tagbahn.client.internal.inference.index.RegistryIndex;
import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which facts the reasoner reads as selectors come and go, in virtual time. */
class UnreadFactsTest {

    private static final Duration SETTLING = Duration.ofSeconds(3);
    private static final SparqlSelector ANY_PREDICATE = selector("{ ?provider :offers [ ?any 10 ] }");

    private final SimulatedInference client =
            new SimulatedInference(TestShop.rules("").withLimits(ReasoningLimits.DEFAULT.withSize(500)));

    @BeforeEach
    void register() {
        client.node.register(1, offer("acme", 10));
    }

    @Test
    void unreadFactStartsNoRunButIsKnownToTheDiagnostics() {
        client.follow(cheapest(1));
        client.node.register(2, fact(":giro :currency :EUR"));
        client.timer.run(SETTLING);
        assertThat(client.runsStarted).isEqualTo(1);

        assertThat(answer(client.follow(selector("{ ?provider :curency :EUR }")))
                        .diagnostics())
                .anyMatch(text -> text.contains("did you mean " + TestShop.NS + "currency"))
                .noneMatch(text -> text.contains("EUR"));
    }

    @Test
    void newSelectorsAndNewValuesWaitForTheirFacts() {
        client.node.register(2, fact(":giro a :payment"), fact(":giro :until 1"), fact(":giro :closed 1"));
        client.follow(cheapest(1));
        client.runTime = Duration.ofSeconds(5);
        SparqlSelector without = selector("{ ?provider a :payment FILTER NOT EXISTS { ?provider ?flag 1 } }");

        assertThat(ports(answer(client.follow(without.withTurtle("flag", ":until")))))
                .containsExactly(1);
        assertThat(ports(client.await(client.newIndex().answer(without.withTurtle("flag", ":closed")))))
                .containsExactly(1);
    }

    @Test
    void everNewPredicatesStopCausingRuns() {
        RegistryIndex index = client.newIndex();
        for (int i = 0; i < FactDemand.REQUESTS_MAX + 20; i++) {
            client.await(index.answer(ANY_PREDICATE.withTurtle("any", ":p" + i)));
        }

        assertThat(ports(client.await(index.answer(cheapest(1))))).containsExactly(1);
        assertThat(client.runsStarted).isEqualTo(FactDemand.REQUESTS_MAX + 2);
    }

    @Test
    void selectorThatReadsTooMuchFailsAloneAndRecovers() {
        var greedy = client.follow(ANY_PREDICATE);
        var modest = client.follow(cheapest(1));
        client.node.register(9, priceList("books", 300));
        client.node.register(2, offer("giro", 5));
        client.throughout(
                SETTLING, () -> assertThat(answer(modest).diagnostics()).isEmpty());

        assertThat(ports(answer(modest))).containsExactly(2);
        assertThat(ports(answer(greedy))).containsExactly(1);
        assertThat(answer(greedy).diagnostics()).anyMatch(text -> text.contains("can match any predicate"));
        assertThatThrownBy(() -> client.await(client.newIndex().answer(selector("{ ?provider :price 1 }"))))
                .hasMessageContainingAll("too many facts", "more than 500");

        int runs = client.runsStarted;
        client.node.register(3, offer("wire", 10));
        client.timer.run(SETTLING);
        assertThat(client.runsStarted).isEqualTo(runs + 1);

        client.node.remove(9);
        client.timer.run(SETTLING);
        assertThat(ports(answer(greedy))).containsExactly(1, 3);
        assertThat(answer(greedy).degraded()).isFalse();
    }

    @Test
    void queriesSucceedAfterTheFirstSelectorHasFailed() {
        client.node.register(9, priceList("books", 300));
        client.follow(ANY_PREDICATE);
        assertThat(client.tags.reasoningFailure()).isPresent();

        assertThat(ports(answer(client.follow(TestShop.PAYMENT)))).containsExactly(1);
        assertThat(ports(answer(client.follow(cheapest(1))))).containsExactly(1);
        assertThat(client.tags.reasoningFailure()).isEmpty();
    }
}
