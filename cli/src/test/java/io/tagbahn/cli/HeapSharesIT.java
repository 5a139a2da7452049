// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.RunawayClient.Api;
import io.tagbahn.cli.RunawayClient.Shape;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.MemberState;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.RegistryException;
import io.tagbahn.testsupport.FreePorts;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Full nodes stay up under other collectors than the launcher's, and beside large ontologies. {@code
 * -Dfull.jvm=-XX:+UseSerialGC} sets the collector.
 */
final class HeapSharesIT {

    private static final int HEAP = 128;
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    @TempDir
    private Path folder;

    private final List<NodeWithHeap> nodes = new ArrayList<>();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @AfterEach
    void stop() {
        nodes.forEach(NodeWithHeap::close);
    }

    private NodeWithHeap start(String jvmOptions, String... settings) {
        NodeWithHeap node = new NodeWithHeap(folder, FreePorts.next(NodeWithHeap.PORTS, 1), jvmOptions, HEAP, settings);
        nodes.add(node);
        return node.awaitReady();
    }

    @Tag("slow")
    @Test
    void fullRingSurvivesTheLossOfANode() throws Exception {
        String collector = System.getProperty("full.jvm", "-XX:+UseZGC");
        NodeWithHeap first = start(collector, "cluster.replicas=2");
        NodeWithHeap second = start(collector, "cluster.replicas=2", "cluster.seeds=" + first.address());
        NodeWithHeap third = start(collector, "cluster.replicas=2", "cluster.seeds=" + first.address());
        try (RegistryClient client = first.connect()) {
            await().until(() -> client.members().stream()
                            .filter(member -> member.state() == MemberState.ALIVE)
                            .count()
                    == 3);
        }
        int instances = fill(first);

        third.close();

        for (NodeWithHeap node : List.of(first, second)) {
            await().atMost(PATIENCE).until(() -> {
                node.assertAlive();
                return node.report().status().tags() >= 20L * instances;
            });
            assertLists(node, instances);
        }
        first.assertAlive();
    }

    @Test
    @Tag("slow")
    void dataBeyondTheLimitOfItsCollectorStillOpens() throws Exception {
        NodeWithHeap node = start("-XX:+UseZGC");
        node.terminate();
        node.start(HEAP, "limits.bytes=46MiB");
        int instances = fill(node.awaitReady());
        node.terminate();

        node.start(HEAP);

        assertThat(node.awaitReady().report().status().instances()).isEqualTo(instances);
    }

    @Test
    @Tag("slow")
    void estimateHoldsWithoutCompressedReferences() throws Exception {
        NodeWithHeap node = start("-XX:-UseCompressedOops", "limits.bytes=24MiB");
        long emptyBytes = node.liveBytes();

        fill(node);

        assertThat(node.liveBytes() - emptyBytes).isLessThan(25L << 20);
    }

    @Test
    @Tag("extended")
    void nodeWithAllTheOntologiesThatItAcceptsIsFullSooner() throws Exception {
        NodeWithHeap node = start(System.getProperty("full.jvm", ""));
        long bytesMax = bytesMax(node);
        int ontologies = uploadUntilRefused(node);

        int instances = fill(node);

        assertThat(node.liveBytes()).isLessThan((HEAP * 5L / 8) << 20);
        assertLists(node, instances);
        for (int number = 0; number < ontologies; number++) {
            int removed = number;
            // The node asks for a retry until it has collected the previous closure.
            await().atMost(PATIENCE)
                    .until(() -> send(node, "DELETE", removed, "").statusCode() != 503);
        }
        assertThat(bytesMax(node)).isEqualTo(bytesMax);
    }

    @Test
    @Tag("slow")
    void fullNodeAcceptsOnlySmallOntologies() throws Exception {
        NodeWithHeap node = start(System.getProperty("full.jvm", ""));
        int instances = fill(node);

        long bytesMax = bytesMax(node);

        assertThat(uploadUntilRefused(node)).isPositive();

        assertThat(bytesMax(node)).isBetween(bytesMax * 85 / 100, bytesMax - 1);
        assertThat(node.liveBytes()).isLessThan((HEAP * 5L / 8) << 20);
        assertLists(node, instances);
    }

    private static long bytesMax(NodeWithHeap node) {
        return node.report().memory().orElseThrow().bytesMax();
    }

    private static int fill(NodeWithHeap node) throws InterruptedException, ExecutionException {
        try (RunawayClient runaway = new RunawayClient(node, Namespace.DEFAULT, Api.THRIFT, Shape.TWENTY_STATEMENTS)) {
            return runaway.fill().size();
        }
    }

    private static void assertLists(NodeWithHeap node, int instances) {
        try (RegistryClient client = node.connect()) {
            await().atMost(PATIENCE)
                    .ignoreExceptionsInstanceOf(RegistryException.class)
                    .until(() -> {
                        node.assertAlive();
                        return client.inventory().all(InstanceSelector.ALL).size() >= instances;
                    });
        }
        assertThat(TestingRun.of("names", "--registry", node.address())
                        .out()
                        .lines()
                        .count())
                .isGreaterThanOrEqualTo(20L * instances);
        node.assertAlive();
    }

    /** Uploads ever smaller taxonomies, and returns how many the node has accepted. */
    private int uploadUntilRefused(NodeWithHeap node) throws IOException, InterruptedException {
        int accepted = 0;
        for (int concepts = 8_000; concepts >= 500; ) {
            StringBuilder taxonomy = new StringBuilder("ontology: " + iri(accepted) + "\nconcepts:\n");
            taxonomy.append("  c" + accepted + "-0: {}\n");
            for (int i = 1; i < concepts; i++) {
                taxonomy.append("  c" + accepted + "-" + i + ": {is-a: c" + accepted + "-" + (i - 1) / 4 + "}\n");
            }
            HttpResponse<String> response = send(node, "PUT", accepted, taxonomy.toString());
            if (response.statusCode() < 300) {
                accepted++;
            } else {
                assertThat(response.body()).contains("needs more memory", "-Xmx");
                concepts /= 2;
            }
        }
        return accepted;
    }

    private static String iri(int number) {
        return "https://shop.example/ns" + number;
    }

    private HttpResponse<String> send(NodeWithHeap node, String method, int ontology, String taxonomy)
            throws IOException, InterruptedException {
        return http.send(
                HttpRequest.newBuilder(
                                node.uri("/v1/ontologies/" + URLEncoder.encode(iri(ontology), StandardCharsets.UTF_8)))
                        .header("content-type", "application/yaml")
                        .method(method, HttpRequest.BodyPublishers.ofString(taxonomy))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
