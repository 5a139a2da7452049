// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.MatchMode;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Selector;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.cache.ReadMode;
import io.tagbahn.server.cluster.read.LookupResult;
import io.tagbahn.server.inference.PatternLookupResult;
import io.tagbahn.server.inference.Visibility;
import io.tagbahn.server.protocol.OntologyHead;
import io.tagbahn.text.Sha256;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How long cached lookups at n4 wait for their confirmation, and which changes it must report. */
@Tag("extended")
final class CacheConfirmationTest {

    private static final String CARD = "urn:shop:card";

    private final PlacedInstance cards = new PlacedInstance();
    private final SimulatedCluster cluster = cards.cluster;
    private final SimulatedCluster.SimulatedNode reader = cluster.node("n4");
    private final String tag = cards.tagOf("n3");

    private CompletionStage<LookupResult> find() {
        return reader.cache.find(Namespace.DEFAULT, List.of(tag), ReadMode.CONFIRMED, cluster.deadline());
    }

    private CompletionStage<PatternLookupResult> match() {
        return reader.inference
                .in(ReadMode.CONFIRMED)
                .match(
                        MatchQuery.parse(CARD).inMode(MatchMode.COVER),
                        Selector.NONE,
                        Visibility.ALL,
                        cluster.deadline());
    }

    private void warm(Supplier<CompletionStage<?>> read) {
        for (int i = 0; i < 10; i++) {
            cards.await(read.get());
            cluster.run(Duration.ofMillis(300));
        }
        assertThat(reader.cache.stats().hits()).isPositive();
    }

    @Test
    void hitTakesOneRoundTripAndDoesNotWaitForTheTimeoutOfItsRound() {
        cards.register("n0", 1, tag);
        warm(this::find);
        long hits = reader.cache.stats().hits();

        var read = find().toCompletableFuture();
        cluster.run(Duration.ofNanos(2 * cluster.delayNanosMax));

        assertThat(read).isCompleted();
        assertThat(reader.cache.stats().hits()).isEqualTo(hits + 1);
    }

    @Test
    void cacheThatIsInUseKeepsItsResults() {
        cards.register("n0", 1, tag);
        warm(this::find);
        long misses = reader.cache.stats().misses();

        for (int second = 0; second < 70; second++) {
            cluster.run(Duration.ofSeconds(1));
            cards.await(find());
        }

        assertThat(reader.cache.stats().misses()).isPositive().isEqualTo(misses);
    }

    @Test
    void plainTagThatCoversAConceptOutdatesItsResult() {
        byte[] document = ("<" + CARD
                        + "> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <urn:tagbahn:tag:payment> .")
                .getBytes(StandardCharsets.UTF_8);
        OntologyHead head = new OntologyHead("urn:shop", 1, Sha256.of(document), "text/turtle", document.length);
        cards.await(reader.ontologies.replicate(head, document, Optional.empty(), () -> {}, cluster.deadline()));
        cards.register("n0", 1, "payment");
        warm(this::match);
        assertThat(cards.await(match()).found()).hasSize(1);

        cards.deregister("n0");

        assertThat(cards.await(match()).found()).isEmpty();
    }
}
