// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.Iri;
import io.tagbahn.model.OntologyDocument;
import io.tagbahn.model.OntologyReceipt;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.server.ontology.OntologyRepository;
import io.tagbahn.server.service.ontology.OntologyService.EncodedDocument;
import io.tagbahn.server.sim.Seeds;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** An upload overlaps with another upload of the same ontology, or with a read of it. */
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

    @Seeds(count = 3)
    void readThatWaitsBehindAnUploadReturnsTheNewVersion(long seed) {
        SimulatedShop shop = new SimulatedShop(seed, 5);
        Iri iri = new Iri("urn:x:shop");
        shop.await(shop.placeWallet("n0", "payment"));
        shop.cluster.node("n4").threads.stall(SimulatedThreads.Job.ONTOLOGIES, Duration.ofSeconds(2));
        CompletionStage<OntologyReceipt> upload = shop.placeWallet("n0", "shipping");
        shop.cluster.run(Duration.ofSeconds(1));

        CompletionStage<EncodedDocument> read =
                shop.call("n4", services -> services.ontologies().get(iri, false, shop.operator));
        CompletionStage<Ontology> parsed =
                shop.call("n4", services -> services.ontologies().withTriples(iri, shop.operator));

        OntologyDocument document = shop.await(read).document();
        assertThat(new String(document.document(), StandardCharsets.UTF_8)).contains("subClassOf :shipping");
        assertThat(document.info()).isEqualTo(shop.await(upload).info());
        assertThat(shop.await(parsed).contentHash()).isEqualTo(document.info().contentHash());
    }
}
