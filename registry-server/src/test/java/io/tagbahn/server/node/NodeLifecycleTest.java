// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.testsupport.FreePorts;
import io.tagbahn.thrift.InstanceStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class NodeLifecycleTest {

    @TempDir
    private Path folder;

    private NodeConfig config(String... more) {
        Map<String, String> all =
                new HashMap<>(Map.of("node.listen", "127.0.0.1:0", "node.data-dir", folder.toString()));
        for (int i = 0; i < more.length; i += 2) {
            all.put(more[i], more[i + 1]);
        }
        return NodeConfig.parse(all);
    }

    @Test
    void nodeDoesNotStartIfItsOntologyIndexIsUnreadable() throws IOException {
        Path ontologies = Files.createFile(folder.resolve("ontologies"));
        assertThatThrownBy(() -> TestNodes.start(folder))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("stored ontologies")
                .hasMessageContaining(ontologies.toString());
        awaitNoThreads();
        Files.delete(ontologies);
        TestNodes.start(folder).close();
    }

    private static Set<String> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(Thread::isAlive)
                .map(Thread::getName)
                .filter(name -> name.startsWith("rpc")
                        || name.startsWith("registry-")
                        || name.startsWith("operator-")
                        || name.startsWith("gossip"))
                .collect(Collectors.toSet());
    }

    /** Netty reports a loop as terminated just before its thread exits. */
    private static void awaitNoThreads() {
        await().untilAsserted(() -> assertThat(threads()).isEmpty());
    }

    @Test
    void twoNodesCannotShareADataDirectory() {
        try (Node first = TestNodes.start(folder)) {
            assertThatThrownBy(() -> TestNodes.start(folder))
                    .isInstanceOf(UncheckedIOException.class)
                    .hasMessageContaining("in use by another node")
                    .hasMessageContaining(folder.toString());
            try (TestingCaller caller = new TestingCaller(first.address())) {
                assertThat(caller.status().isReady()).isTrue();
            }
        }
        TestNodes.start(folder).close();
    }

    @Test
    void idBelongsToTheDataDirectory() {
        TestNodes.start(folder, Map.of("node.id", "one")).close();

        try (Node again = TestNodes.start(folder)) {
            assertThat(again.id()).isEqualTo("one");
        }
        assertThatThrownBy(() -> TestNodes.start(folder, Map.of("node.id", "two")))
                .isInstanceOf(InvalidConfig.class)
                .hasMessageContaining("belongs to node one");
    }

    @Test
    void corruptIdIsRejected() throws IOException {
        TestNodes.start(folder).close();
        for (String damage : new String[] {"", "\n", "no id", "\u0000\u0001"}) {
            Files.writeString(folder.resolve("node-id"), damage);
            assertThatThrownBy(() -> TestNodes.start(folder))
                    .isInstanceOf(UncheckedIOException.class)
                    .hasMessageContaining("node-id is damaged")
                    .hasMessageContaining(folder.toString());
        }
    }

    @Test
    void portInUseIsReportedAndLeaksNothing(@TempDir Path other) {
        try (Node first = TestNodes.start(folder)) {
            String taken = "127.0.0.1:" + first.address().getPort();
            assertThatThrownBy(() -> TestNodes.start(other, Map.of("node.listen", taken)))
                    .isInstanceOf(UncheckedIOException.class)
                    .hasMessageContaining("cannot bind");
        }
        awaitNoThreads();
        TestNodes.start(other).close();
    }

    @Test
    void closedNodeLeavesNoThreadsAndMayBeClosedAgain() {
        Node node = TestNodes.start(folder);
        assertThat(threads()).contains("registry-writer");
        node.close();
        node.close();

        awaitNoThreads();
    }

    @Tag("slow")
    @Test
    void portsAreFreeAsSoonAsTheNodeHasStopped() {
        int port = FreePorts.next();
        for (int i = 0; i < 25; i++) {
            try (Node node = TestNodes.start(folder, port, Map.of())) {
                assertThat(node.status().ready()).isTrue();
            }
        }
    }

    @Test
    void corruptStatusFileIsRejectedRatherThanDropped() throws IOException {
        try (Node node = TestNodes.start(folder);
                TestingCaller caller = new TestingCaller(node.address())) {
            caller.register(TestingCaller.instance("i", "s", "10.0.0.1", 80));
            caller.setStatus("i", InstanceStatus.DRAINING, "a reason");
        }
        Path file = folder.resolve("operator-statuses");
        String whole = Files.readString(file);
        assertThat(whole).contains("DRAINING\t").contains("\ti\ta reason\n");
        Files.writeString(file, whole.substring(0, whole.length() - 4));

        assertThatThrownBy(() -> TestNodes.start(folder))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("operator-statuses");
        Files.writeString(file, whole);
        TestNodes.start(folder).close();
    }

    @Test
    void clearedOverrideStaysClearedIfACrashLeftTheOlderFile() throws IOException {
        Path file = folder.resolve("operator-statuses");
        String drained;
        try (Node node = TestNodes.start(folder);
                TestingCaller caller = new TestingCaller(node.address())) {
            caller.register(TestingCaller.instance("i", "s", "10.0.0.1", 80));
            caller.setStatus("i", InstanceStatus.DRAINING, null);
            drained = Files.readString(file);
            caller.setStatus("i", InstanceStatus.UP, null);
        }
        assertThat(file).as("readable by older versions").hasContent("tagbahn operator statuses 2\nend 0\n");
        Files.writeString(file, drained);

        try (Node node = TestNodes.start(folder);
                TestingCaller caller = new TestingCaller(node.address())) {
            caller.register(TestingCaller.instance("i", "s", "10.0.0.1", 80));
            assertThat(caller.discover("s")).hasSize(1);
        }
    }

    @Test
    void wildcardIsNeverAdvertised() {
        NodeConfig config = config("node.listen", "0.0.0.0:7");
        try {
            assertThat(AdvertisedAddress.of(config, 7).host().toString()).isNotEqualTo("0.0.0.0");
            assertThat(AdvertisedAddress.of(config, 7).host().address())
                    .get()
                    .satisfies(
                            address -> assertThat(address.isLoopbackAddress()).isFalse());
        } catch (InvalidConfig e) {
            assertThat(e.key()).isEqualTo("node.advertise"); // the machine has only a loopback interface
        }
        assertThat(AdvertisedAddress.of(config("node.listen", "[::1]:0"), 9)).hasToString("[::1]:9");
        assertThat(AdvertisedAddress.of(config("node.advertise", "a.example:1"), 9))
                .hasToString("a.example:1");
    }
}
