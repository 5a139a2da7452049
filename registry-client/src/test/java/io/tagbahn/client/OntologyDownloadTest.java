// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.client.TestShop.NS;
import static io.tagbahn.client.TestShop.PAYMENT;
import static io.tagbahn.client.TestShop.ports;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.Iri;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client lists the ontologies and then downloads each one, while the set of ontologies is changing. */
@Tag("extended")
class OntologyDownloadTest {

    @TempDir
    private Path folder;

    @Test
    void querySucceedsWhileListedOntologiesAreRemoved() throws IOException {
        try (Node node = startShop("node");
                TcpProxy link = new TcpProxy(node.address());
                RegistryClient operator = RegistryClient.connect(TestClients.patient(node));
                RegistryClient caller = RegistryClient.connect(TestClients.patient(link.address()))) {
            SemanticIndex index = SemanticIndex.over(caller);
            Queue<Iri> toRemove = new ConcurrentLinkedQueue<>(uploadOthers(operator));
            link.beforeRequest(request -> {
                if (request.contains("getOntology")) {
                    Optional.ofNullable(toRemove.poll()).ifPresent(operator.ontologies()::remove);
                }
            });

            // A query may answer from the previous version while a slow download goes on, but a new index waits.
            assertThat(ports(index.discover(PAYMENT))).containsExactly(1);
            assertThat(ports(SemanticIndex.over(caller).discover(PAYMENT))).containsExactly(1);
            assertThat(toRemove).isEmpty();
        }
    }

    /** Two separate nodes stand for a cluster in which the uploads have reached only one node. */
    @Test
    void indexStartsWhileOneNodeLacksNewOntologies() throws IOException {
        try (Node ahead = startShop("ahead");
                Node behind = startShop("behind");
                RegistryClient operator = RegistryClient.connect(TestClients.patient(ahead))) {
            uploadOthers(operator);
            RegistryClientConfig both = TestClients.patient(
                    "127.0.0.1:" + ahead.address().getPort(),
                    "127.0.0.1:" + behind.address().getPort());

            // A client picks nodes at random.
            for (int run = 0; run < 20; run++) {
                try (RegistryClient caller = RegistryClient.connect(both)) {
                    assertThat(ports(SemanticIndex.over(caller).discover(PAYMENT)))
                            .containsExactly(1);
                }
            }
        }
    }

    /** Starts a node with one provider, which only the shop's ontology makes a payment. */
    private Node startShop(String name) {
        Node node = TestNodes.start(folder.resolve(name), TestCluster.FORGETFUL);
        try (RegistryClient operator = RegistryClient.connect(TestClients.patient(node))) {
            operator.ontologies().put(TestShop.ontology(""));
            operator.advertise(new RegisterRequest(
                    SimulatedClient.instance("cards", 1),
                    SimulatedClient.tags(NS + "card"),
                    Optional.of(Duration.ofHours(1)),
                    RegisterMode.REPLACE,
                    OptionalLong.empty()));
        }
        return node;
    }

    private static List<Iri> uploadOthers(RegistryClient operator) {
        List<Iri> iris = IntStream.range(0, 5)
                .mapToObj(i -> new Iri("https://other.example/" + i))
                .toList();
        for (Iri iri : iris) {
            operator.ontologies()
                    .put(new OntologyFile(
                            iri, RdfFormat.TURTLE, TestShop.utf8("<" + iri.value() + "#thing> a owl:Class .")));
        }
        return iris;
    }
}
