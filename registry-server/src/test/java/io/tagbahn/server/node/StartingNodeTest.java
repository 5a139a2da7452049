// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCaller.instance;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.NotReady;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Type;

/** What each interface of a node answers as soon as its ports are open. */
@Tag("extended")
final class StartingNodeTest {

    private static final String SHOP = "https://shop.example/ns";
    private static final Map<String, String> SETTINGS =
            Map.of("dns.listen", "127.0.0.1:0", "compat.consul", "true", "compat.eureka", "true");

    private static String taxonomy(int furtherConcepts) {
        return "@prefix : <" + SHOP + "#> . @prefix rdfs: <http://www.w3.org/2000/01/rdf-schema#> .\n"
                + ":card-payment rdfs:subClassOf :payment .\n"
                + IntStream.range(0, furtherConcepts)
                        .mapToObj(i -> ":kind" + i + " rdfs:subClassOf :kind" + i / 8 + " .\n")
                        .collect(Collectors.joining());
    }

    private static TestingWeb web(Node node) {
        return new TestingWeb(node.httpAddress().orElseThrow());
    }

    @Test
    void restartedSingleNodeKnowsItsConceptsWhenItIsReady(@TempDir Path folder) {
        try (TestingCluster cluster = new TestingCluster(folder, 1, Map.of())) {
            cluster.start("n1");
            cluster.at("n1").putOntology(SHOP, taxonomy(10_000));
            String version = cluster.node("n1").status().ontologyVersion();
            cluster.leave("n1");

            cluster.begin("n1");

            assertThat(cluster.node("n1").status().ontologyVersion()).isEqualTo(version);
            assertThat(web(cluster.node("n1"))
                            .get("/v1/matches?concept=payment")
                            .status())
                    .isEqualTo(200);
        }
    }

    @Test
    void everyInterfaceRefusesWhileTheNodeLacksTheOntologies(@TempDir Path folder) {
        try (TestingCluster cluster = new TestingCluster(folder, 3, SETTINGS)) {
            cluster.start("n1");
            cluster.at("n1").putOntology(SHOP, taxonomy(0));
            cluster.at("n1").register(instance("i1", "cards", "10.0.0.1", 80), SHOP + "#card-payment");
            cluster.silence("n1"); // so that the next node keeps waiting for its data

            cluster.begin("n2");

            Node node = cluster.node("n2");
            TestingWeb web = web(node);
            assertThat(List.of(
                            "/health/ready",
                            "/v1/query?all=payment",
                            "/v1/query?all=cards&not=payment",
                            "/v1/matches?concept=payment",
                            "/v1/watch?concept=payment&token=w1&waitMillis=0",
                            "/v1/watch?all=payment&token=w1&waitMillis=0",
                            "/v1/concepts",
                            "/v1/ontologies",
                            "/v1/sd?concept=payment",
                            "/v1/sparql?query=" + TestingWeb.encoded("ASK { ?s ?p ?o }"),
                            "/v1/health/service/payment",
                            "/v1/status/leader",
                            "/eureka/vips/payment",
                            "/metrics/services"))
                    .allSatisfy(
                            path -> assertThat(web.get(path).status()).as(path).isBetween(500, 503));
            assertThatThrownBy(() -> cluster.at("n2").semanticDiscover("payment"))
                    .isInstanceOf(NotReady.class);
            try (TestingDns dns = new TestingDns(node.dnsAddress().orElseThrow())) {
                assertThat(dns.udpOnce(dns.query("payment.concept.tagbahn.", Type.A))
                                .code())
                        .isEqualTo(Rcode.SERVFAIL);
            }
            assertThat(web.get("/health/live").status()).isEqualTo(200);
        }
    }
}
