// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The snapshot of a cluster whose limit and reserve are used up restores whole onto another of the same size. */
@Tag("extended")
final class RestoreOntoFullClusterTest {

    /** A restore takes them in the opposite order, so it reaches the limit within the largest. */
    private static final List<String> NAMESPACES = List.of("zoo", "shop", "default", "a-team");

    private final List<Node> nodes = new ArrayList<>();

    @AfterEach
    void stopCluster() {
        nodes.forEach(Node::close);
        nodes.clear();
    }

    private void startCluster(String limit, String value) {
        nodes.add(TestNodes.start(Map.of(limit, value)));
        while (nodes.size() < 3) {
            nodes.add(TestNodes.start(Map.of(limit, value, "cluster.seeds", TestNodes.address(nodes.get(0)))));
        }
        TestNodes.awaitReady(nodes);
    }

    private void succeed(String... words) {
        List<String> line = new ArrayList<>(List.of(words));
        line.add("--registry=" + TestNodes.address(nodes.get(0)));
        Outcome outcome = TestingRun.of(line.toArray(String[]::new));
        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
    }

    private static RegistryClient connect(Node node, String namespace) {
        return RegistryClient.connect(
                TestClients.patient(TestNodes.address(node)).withNamespace(new Namespace(namespace)));
    }

    /** Returns the number of persistent instances that fit. */
    private int fill(String namespace) {
        int count = 0;
        try (RegistryClient client = connect(nodes.get(0), namespace)) {
            for (; ; count++) {
                client.registerPersistent(
                        Instance.of(new ServiceName("service-" + count), HostPort.parse("10.0.0.1:80"))
                                .withId(new InstanceId("id-" + count))
                                .withMetadata(Map.of("notes", "x".repeat(500))),
                        List.of());
            }
        } catch (Overloaded e) {
            assertThat(e).hasMessageContaining("the registry is full");
            return count;
        }
    }

    @ParameterizedTest
    @CsvSource({"limits.bytes, 384KiB", "limits.instances, 100"})
    void everyNodeGetsEveryRegistration(String limit, String value, @TempDir Path folder) {
        String file = folder.resolve("snapshot").toString();
        Map<String, Integer> counts = new HashMap<>();
        startCluster(limit, value);
        for (String namespace : NAMESPACES) {
            if (!namespace.equals("default")) {
                succeed("namespace", "create", namespace);
            }
            counts.put(namespace, fill(namespace));
        }
        assertThat(counts.values()).allMatch(count -> count > 0);
        succeed("snapshot", "save", file);
        stopCluster();

        startCluster(limit, value);
        succeed("snapshot", "restore", file);

        for (Node node : nodes) {
            counts.forEach((namespace, count) -> {
                try (RegistryClient client = connect(node, namespace)) {
                    await().untilAsserted(() -> {
                        assertThat(client.backup().persistentRegistrationsWithGenerations())
                                .hasSize(count);
                        assertThat(client.inventory().all(InstanceSelector.ALL)).hasSize(count);
                    });
                }
            });
        }
    }
}
