// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.OntologyReceipt;
import io.tagbahn.server.ontology.OntologyRepository;
import io.tagbahn.server.sim.Seeds;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Two operators upload the same ontology through different nodes. */
class ConcurrentUploadsTest {

    @Seeds(count = 3)
    void receiptSaysThatALaterUploadHasSupersededIt(long seed) {
        SimulatedShop shop = new SimulatedShop(seed, 5);
        // The first upload waits for the slow node, so the second one takes effect before the first is answered.
        shop.cluster.node("n4").threads.stall(SimulatedThreads.Job.ONTOLOGIES, Duration.ofSeconds(2));
        CompletionStage<OntologyReceipt> first = shop.placeWallet("n0", "payment");
        OntologyRepository other = shop.cluster.node("n1").ontologies.repository();
        assertThat(shop.cluster.runUntil(() -> other.active().head("urn:x:shop").isPresent(), Duration.ofSeconds(1)))
                .isTrue();
        CompletionStage<OntologyReceipt> second = shop.placeWallet("n1", "shipping");

        assertThat(shop.await(first).superseded()).isTrue();
        assertThat(shop.await(second).superseded()).isFalse();
    }
}
