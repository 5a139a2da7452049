// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.RunawayClient.Api;
import io.tagbahn.cli.RunawayClient.Shape;
import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistrationListener;
import io.tagbahn.client.RegistrationState;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.Watch;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.MemberState;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.NodeReport;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.testsupport.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Real nodes are filled until they refuse. {@code -Dfull.heap=1024} sets their heap in MiB. */
@Tag("slow")
final class FullRegistryIT {

    private static final int HEAP = Integer.getInteger("full.heap", 128);
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final Namespace OTHER = new Namespace("other");

    @TempDir
    private Path folder;

    private final List<NodeWithHeap> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(NodeWithHeap::close);
    }

    private NodeWithHeap start(int count, String... settings) {
        int port = FreePorts.next(count * NodeWithHeap.PORTS, 1);
        for (int i = 0; i < count; i++) {
            List<String> all = new ArrayList<>(List.of(settings));
            if (i > 0) {
                all.add("cluster.seeds=" + nodes.get(0).address());
            }
            nodes.add(new NodeWithHeap(folder, port + i * NodeWithHeap.PORTS, HEAP, all.toArray(String[]::new))
                    .awaitReady());
        }
        try (RegistryClient client = nodes.get(0).connect()) {
            await().atMost(PATIENCE)
                    .ignoreExceptionsInstanceOf(RegistryException.class)
                    .untilAsserted(() -> client.namespaces()
                            .putAll(List.of(
                                    new NamespaceInfo(new Namespace("shop"), List.of()),
                                    new NamespaceInfo(OTHER, List.of()))));
        }
        return nodes.get(0);
    }

    /** Measures the table in the sizing guide. */
    @ParameterizedTest
    @CsvSource({"NO_TAGS", "TEN_SHARED_TAGS", "TWENTY_STATEMENTS", "METADATA"})
    void estimateIsNearTheRealHeap(Shape shape) throws Exception {
        NodeWithHeap node = start(1);
        long emptyBytes = node.liveBytes();
        try (RunawayClient runaway = new RunawayClient(node, Namespace.DEFAULT, Api.THRIFT, shape)) {
            int instances = runaway.fill().size();
            NodeReport report = node.report();
            long liveBytes = node.liveBytes() - emptyBytes;
            System.out.printf(
                    "%s: %,d instances and %,d entries fit into a heap of %d MiB, and take %d MiB%n",
                    shape, instances, report.status().tags(), HEAP, liveBytes >> 20);

            // The change logs and the classes that the node has loaded meanwhile are not counted.
            long counted = report.memory().orElseThrow().bytes();
            assertThat(liveBytes).isBetween(counted / 2, counted * 5 / 4);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "HUNDRED_STATEMENTS, HTTP, default",
        "LONG_TAGS, THRIFT, shop",
        "LONG_TAGS, CONSUL, shop",
        "DESCRIPTIONS, THRIFT, shop",
        "TWENTY_STATEMENTS, PERSISTENT, default",
        "METADATA, PERSISTENT, shop",
        "NO_TAGS, CONSUL, default"
    })
    void fullNodeRefusesOnlyGrowthAndRestarts(Shape shape, Api api, Namespace namespace) throws Exception {
        NodeWithHeap node = start(1, "compat.consul=" + (api == Api.CONSUL));
        try (RunawayClient runaway = new RunawayClient(node, namespace, api, shape);
                RegistryClient connection = node.connect()) {
            RegistryClient client = connection.inNamespace(namespace);
            Registration early = client.register("early", "127.0.0.1:1");
            Set<Integer> acknowledged = runaway.fill();

            assertServes(client, early);
            assertThat(runaway.register(0))
                    .as("a registration that adds nothing")
                    .isTrue();
            assertThat(connection
                            .inNamespace(OTHER)
                            .register("other", "127.0.0.1:2")
                            .state())
                    .isEqualTo(RegistrationState.REGISTERED);
            assertThat(TestingRun.of("node", node.address()).out())
                    .containsPattern("memory .* MiB for registrations \\((99|10.)%");
            Instance large = Instance.of(new ServiceName("late"), HostPort.parse("127.0.0.1:3"))
                    .withMetadata(Map.of("notes", "n".repeat(65_000), "more", "\u20ac"));
            Registration late = client.keepRegistered(large, List.of(), new RegistrationListener() {});
            download(node.address(), namespace);
            assertThat(late.state()).isNotIn(RegistrationState.REGISTERED, RegistrationState.REFUSED);

            for (int number = 0; number < acknowledged.size() / 10; number += 20) {
                client.inventory()
                        .all(InstanceSelector.of(new ServiceName(RunawayClient.service(number))))
                        .forEach(listed -> client.deregister(listed.instance().id()));
            }
            await().atMost(PATIENCE).until(() -> late.state() == RegistrationState.REGISTERED);
            runaway.fill();
            long instances = node.report().status().instances();

            node.terminate();
            node.start(HEAP, "limits.bytes=1MiB");
            assertThat(node.awaitReady().report().status().instances()).isEqualTo(instances);
            node.close();
            node.start(HEAP);
            assertThat(node.awaitReady().report().status().instances()).isEqualTo(instances);
            download(node.address(), namespace);
            node.assertAlive();
        }
    }

    private static void assertServes(RegistryClient client, Registration early) {
        assertThat(client.heartbeat(List.of(new LeaseRef(
                                early.id(), early.grant().orElseThrow().generation())))
                        .unknown())
                .isEmpty();
        assertThat(client.tagDiscover(RunawayClient.service(0)).allInstances()).hasSize(20);
        AtomicInteger watched = new AtomicInteger(-1);
        Watch watch = client.watch(
                List.of("early"), peers -> watched.set(peers.allInstances().size()));
        try (watch) {
            await().atMost(PATIENCE).until(() -> watched.get() == 1);
            client.setStatus(early.id(), InstanceStatus.OUT_OF_SERVICE);
            await().atMost(PATIENCE).until(() -> watched.get() == 0);
        }
    }

    /** Starts a caller that selects with Jena, which downloads the catalog. */
    private static void download(String registries, Namespace namespace) {
        try (RegistryClient client = RegistryClient.connect(
                        TestClients.config().withRegistries(registries).withNamespace(namespace));
                SemanticCopy copy = SemanticCopy.of(client, Reasoning.rdfs())) {
            assertThat(copy.awaitReady(PATIENCE)).isTrue();
        } catch (RegistryFault e) {
            // A large node holds more tags than a caller may.
            assertThat(HEAP).as(e.getMessage()).isGreaterThan(256);
            assertThat(e).hasMessageMatching("(?s).*(entriesMax|-Xmx).*");
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 2, TWENTY_STATEMENTS, default", "5, 3, TWENTY_STATEMENTS, shop", "5, 3, LONG_TAGS, default"})
    void fullClusterSurvivesTheLossOfANode(int count, int replicas, Shape shape, Namespace namespace) throws Exception {
        NodeWithHeap first = start(count, "cluster.replicas=" + replicas);
        NodeWithHeap victim = nodes.get(count - 1);
        Set<Integer> acknowledged;
        try (RunawayClient runaway = new RunawayClient(first, namespace, Api.THRIFT, shape)) {
            acknowledged = runaway.fill();
        }
        AtomicBoolean isDone = new AtomicBoolean();
        List<CompletableFuture<Void>> callers = Stream.of(first, nodes.get(1))
                .map(node -> CompletableFuture.runAsync(
                        () -> {
                            do {
                                download(node.address(), namespace);
                            } while (!isDone.get());
                        },
                        task -> new Thread(task).start()))
                .toList();
        try (RegistryClient connection = first.connect()) {
            long entries = first.report().status().tags();
            victim.close();
            await().atMost(PATIENCE).until(() -> first.report().status().tags() > entries * 9 / 8);
            assertHas(connection.inNamespace(namespace), acknowledged);

            victim.start(HEAP);
            victim.awaitReady();
            await().atMost(PATIENCE)
                    .until(() -> connection.members().stream().allMatch(member -> member.state() == MemberState.ALIVE));
        } finally {
            isDone.set(true);
            nodes.forEach(NodeWithHeap::assertAlive);
        }
        callers.forEach(CompletableFuture::join);
        for (NodeWithHeap node : nodes) {
            try (RegistryClient connection = node.connect()) {
                assertHas(connection.inNamespace(namespace), acknowledged);
            }
            node.assertAlive();
            assertThat(node.log()).doesNotContain("dropped a replica");
        }
    }

    private static void assertHas(RegistryClient client, Set<Integer> acknowledged) {
        await().atMost(PATIENCE)
                .ignoreExceptionsInstanceOf(RegistryException.class)
                .until(() -> client.inventory().all(InstanceSelector.ALL).stream()
                        .map(listed ->
                                Integer.parseInt(listed.instance().id().value().substring(1)))
                        .collect(Collectors.toSet())
                        .containsAll(acknowledged));
    }

    /** The files repeat each tag for each instance, so they are larger than the heap. */
    @ParameterizedTest
    @CsvSource({"THRIFT", "PERSISTENT"})
    void instancesThatShareLongTagsAreRestored(Api api) throws Exception {
        NodeWithHeap node = start(1);
        int instances = HEAP * 30;
        try (RunawayClient client = new RunawayClient(node, Namespace.DEFAULT, api, Shape.SHARED_LONG_TAGS)) {
            for (int number = 0; number < instances; number++) {
                assertThat(client.register(number)).isTrue();
            }
        }
        node.terminate();

        node.start(HEAP);
        assertThat(node.awaitReady().report().status().instances()).isEqualTo(instances);
    }

    @Test
    void nodeWhoseHeapIsTooSmallForItsDataSaysSo() throws Exception {
        NodeWithHeap node = start(1, "limits.bytes=" + HEAP * 9 / 16 + "MiB");
        try (RunawayClient runaway = new RunawayClient(node, Namespace.DEFAULT, Api.PERSISTENT, Shape.METADATA)) {
            int instances = runaway.fill().size();
            node.terminate();

            TestingProcess small = node.start(HEAP / 2);
            assertThat(small.exitCode()).isEqualTo(3);
            assertThat(small.err()).contains("do not fit into the heap", "-Xmx").doesNotContain("OutOfMemoryError");

            node.start(HEAP);
            assertThat(node.awaitReady().report().status().instances()).isEqualTo(instances);
        }
    }

    @Test
    void nodeThatJoinsWithTooSmallAHeapStaysUpAndMarksWhatItLacks() throws Exception {
        NodeWithHeap large = start(1, "limits.bytes=" + HEAP * 9 / 16 + "MiB", "compat.consul=true");
        try (RunawayClient runaway = new RunawayClient(large, Namespace.DEFAULT, Api.THRIFT, Shape.METADATA)) {
            runaway.fill();
        }
        NodeWithHeap small = new NodeWithHeap(
                folder,
                FreePorts.next(NodeWithHeap.PORTS, 1),
                HEAP / 2,
                "cluster.seeds=" + large.address(),
                "compat.consul=true");
        nodes.add(small);

        await().atMost(PATIENCE)
                .until(() -> small.log().contains("(store_full)") || small.log().contains("OutOfMemory"));
        try (RegistryClient client = small.connect()) {
            small.assertAlive();
            assertThat(small.log()).contains("-Xmx");
            assertThat(client.tagDiscover(RunawayClient.service(0)).allInstances())
                    .hasSize(20);
        }
        small.assertAlive();
    }
}
