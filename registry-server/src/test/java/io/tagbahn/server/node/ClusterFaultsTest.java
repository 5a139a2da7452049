// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCaller.instance;
import static io.tagbahn.server.node.TestingCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.RegistryException;
import io.tagbahn.thrift.CallContext;
import io.tagbahn.thrift.LeaseGrant;
import io.tagbahn.thrift.LeaseRef;
import io.tagbahn.thrift.RegisterQuery;
import io.tagbahn.thrift.ServicePeer;
import io.tagbahn.thrift.TagDiscoveryQuery;
import io.tagbahn.thrift.TagDiscoveryResult;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Cluster faults, as callers see them. */
@Tag("slow")
class ClusterFaultsTest {

    private static final int INSTANCES = 12;
    private static final int TAGS = 25;
    /** Longer than any test, because the tests send no heartbeats. */
    private static final Duration LEASE = Duration.ofHours(1);
    /** The deadline of background lookups, and so the cost of a call to a dead node. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    @TempDir
    private Path folder;

    private TestingCluster cluster = new TestingCluster(Path.of(""), 1, Map.of());

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void start(int replicas, Map<String, String> more, String... ids) {
        cluster = new TestingCluster(folder, replicas, more);
        cluster.start(ids);
    }

    private static String tag(int i) {
        return "http://example.org/tags#" + i;
    }

    private static List<String> tags(int instance) {
        List<String> tags = new ArrayList<>();
        for (int tag = 0; tag < TAGS; tag++) {
            tags.add(tag(instance * TAGS + tag));
        }
        return tags;
    }

    private LeaseGrant register(TestingCaller caller, int i) {
        return caller.register(new RegisterQuery(instance("i" + i, "s", "10.0.0." + (i + 1), 80), tags(i))
                .setLeaseMillis(LEASE.toMillis()));
    }

    private Map<String, LeaseGrant> registerAll() {
        Map<String, LeaseGrant> grants = new HashMap<>();
        List<String> ids = cluster.ids();
        for (int i = 0; i < INSTANCES; i++) {
            grants.put("i" + i, register(cluster.at(ids.get(i % ids.size())), i));
        }
        return grants;
    }

    private TagDiscoveryResult found(TestingCaller caller, int instance) {
        return caller.tagDiscoverResult(new TagDiscoveryQuery(tags(instance))
                .setContext(new CallContext().setDeadlineMillis(PATIENCE.toMillis())));
    }

    private void assertAllFoundEverywhere() {
        for (String node : cluster.ids()) {
            for (int i = 0; i < INSTANCES; i++) {
                assertThat(found(cluster.at(node), i).getPeers())
                        .as("through " + node)
                        .containsOnlyKeys(tags(i));
            }
        }
    }

    /** Continuously looks up all tags at each node and records wrong results. */
    private final class Watch implements AutoCloseable {
        private final ConcurrentLinkedQueue<String> wrong = new ConcurrentLinkedQueue<>();
        private final AtomicInteger rounds = new AtomicInteger();
        private final Set<InetSocketAddress> stopped = ConcurrentHashMap.newKeySet();
        private final Map<String, InetSocketAddress> watched = new ConcurrentHashMap<>();
        private final Thread thread = new Thread(this::look, "watch");
        private volatile boolean over;

        Watch() {
            cluster.ids().forEach(this::begin);
            thread.start();
        }

        void begin(String node) {
            watched.put(node, cluster.node(node).address());
        }

        /** Allows calls to this node to fail until it has stopped. No other call may fail. */
        void expectStop(String node) {
            stopped.add(cluster.node(node).address());
        }

        private void look() {
            Map<InetSocketAddress, TestingCaller> callers = new HashMap<>();
            try {
                for (int round = 0; !over; round++) {
                    for (Map.Entry<String, InetSocketAddress> node : watched.entrySet()) {
                        TestingCaller caller = callers.computeIfAbsent(
                                node.getValue(), address -> new TestingCaller(address, PATIENCE).retrying());
                        look(node.getKey(), node.getValue(), caller, round % INSTANCES);
                    }
                    rounds.incrementAndGet();
                }
            } finally {
                callers.values().forEach(TestingCaller::close);
            }
        }

        private void look(String node, InetSocketAddress address, TestingCaller caller, int instance) {
            try {
                check(node, tags(instance), "i" + instance, found(caller, instance));
            } catch (NoPeersAvailable e) {
                wrong.add(node + " has nothing of " + instance);
            } catch (RegistryException e) {

                if (!stopped.contains(address)) {
                    wrong.add(node + " fails: " + e);
                } else if (!(e instanceof NotReady)) {
                    watched.remove(node, address);
                }
            }
        }

        private void check(String node, List<String> asked, String expected, TagDiscoveryResult result) {
            result.getPeers().forEach((tag, peers) -> {
                for (ServicePeer peer : peers) {
                    if (!peer.getInstance().getId().equals(expected)) {
                        wrong.add(node + " finds " + peer + " under " + tag);
                    }
                }
            });
            if (!result.isDegraded() && !result.getPeers().keySet().containsAll(asked)) {
                TreeSet<String> missing = new TreeSet<>(asked);
                missing.removeAll(result.getPeers().keySet());
                wrong.add(node + " misses " + missing);
            }
        }

        /** Waits until each watched node has answered for all instances. */
        void goOn() {
            int before = rounds.get();
            await().atMost(Duration.ofMinutes(2)).until(() -> rounds.get() > before + INSTANCES);
        }

        @Override
        public void close() {
            end();
        }

        void end() {
            over = true;
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Test
    void noAnswerIsEmptyOrWrongWhileNodesAreKilledRestartedJoinAndLeave() {
        start(2, Map.of(), "a", "b", "c", "d");
        registerAll();
        try (Watch watch = new Watch()) {
            watch.goOn();
            watch.expectStop("b");
            cluster.silence("b");
            watch.goOn();
            cluster.forget("b");
            watch.goOn();
            cluster.start("b");
            watch.begin("b");
            watch.expectStop("a");
            cluster.leave("a");
            watch.goOn();
            cluster.start("a");
            watch.begin("a");
            cluster.start("e");
            watch.begin("e");
            watch.goOn();
            watch.end();
            assertThat(watch.wrong).isEmpty();
        }
    }

    @Test
    void noAnswerIsEmptyOrWrongWhileNodesWithTheOnlyCopiesJoinAndLeave() {
        start(1, Map.of(), "a", "b", "c");
        registerAll();
        try (Watch watch = new Watch()) {
            watch.goOn();
            cluster.start("d");
            watch.begin("d");
            watch.goOn();
            watch.expectStop("a");
            cluster.leave("a");
            watch.goOn();
            watch.end();
            assertThat(watch.wrong).isEmpty();
        }
    }

    /** All nodes stop together and restart empty while the services keep running. */
    @Test
    void heartbeatsRestoreEverythingAfterAllNodesRestartEmpty() {
        start(2, Map.of("lease.checkpoint", "false"), "a", "b", "c");
        Map<String, LeaseGrant> grants = registerAll();
        List.of("a", "b", "c").forEach(cluster::kill);
        cluster.start("a", "b", "c");

        int registeredAgain = 0;
        for (int i = 0; i < INSTANCES; i++) {
            TestingCaller caller = cluster.at(cluster.ids().get(i % 3));
            LeaseGrant grant = Objects.requireNonNull(grants.get("i" + i));
            LeaseRef lease = new LeaseRef("i" + i, grant.getGeneration());
            // The first heartbeat explicitly reports the lease as unknown.
            if (caller.heartbeat(lease).getUnknown().equals(List.of(lease))) {
                register(caller, i);
                registeredAgain++;
            }
        }
        assertThat(registeredAgain).isEqualTo(INSTANCES);
        assertAllFoundEverywhere();
    }

    /**
     * Once detected, a member that accepts connections but never responds is not waited for. Its hints are bounded: one
     * per instance, however many changes are made.
     */
    @Test
    void memberThatNeverAnswersIsNotWaitedFor() throws IOException {
        start(2, Map.of("cluster.peer-timeout", "2s"), "a", "b", "c");
        try (ServerSocket stuck = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            cluster.believeIn("z", HostPort.parse("127.0.0.1:" + stuck.getLocalPort()));
            eventually(() -> cluster.at("a").members(null).size() == 4);
            // Each node detects the stall independently.
            cluster.ids()
                    .forEach(node -> eventually(() -> {
                        long begunNanos = System.nanoTime();
                        for (int i = 0; i < INSTANCES; i++) {
                            register(cluster.at(node), i);
                        }
                        return System.nanoTime() - begunNanos
                                < Duration.ofSeconds(2).toNanos();
                    }));
            for (String node : cluster.ids()) {
                for (int i = 0; i < 3 * INSTANCES; i++) {
                    register(cluster.at(node), i % INSTANCES);
                }
                // Hints for a healthy node that was briefly slow are delivered; hints for this node remain.
                await().atMost(PATIENCE)
                        .untilAsserted(() -> assertThat(
                                        cluster.node(node).cluster().stats().hintsWaiting())
                                .as("kept by " + node)
                                .isBetween(1, INSTANCES));
            }
            assertAllFoundEverywhere();
        }
    }

    @Test
    void connectionThatIsLostIsReportedToTheMembership() {
        start(2, Map.of(), "a", "b", "c");
        registerAll();
        cluster.silence("b");
        for (int i = 0; i < INSTANCES; i++) {
            register(cluster.at("a"), i);
        }

        eventually(() -> cluster.lostBy("a").contains("b"));
        assertThat(cluster.lostBy("a")).containsExactly("b");
        assertThat(cluster.lostBy("c")).isSubsetOf("b");
    }
}
