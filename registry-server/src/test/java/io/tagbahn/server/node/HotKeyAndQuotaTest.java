// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Signal;
import io.tagbahn.thrift.CallContext;
import io.tagbahn.thrift.LeaseGrant;
import io.tagbahn.thrift.LeaseRef;
import io.tagbahn.thrift.RegisterQuery;
import io.tagbahn.thrift.TagDiscoveryQuery;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Node behaviour under load, tested over Thrift. */
@Tag("slow")
class HotKeyAndQuotaTest {

    private static final String TAG = "http://example.org/tags#wanted";
    private static final int CALLERS = 16;
    private static final Duration LEASE = Duration.ofHours(1);

    @TempDir
    private Path folder;

    private TestingCluster cluster = new TestingCluster(Path.of(""), 1, Map.of());

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void start(int replicas, Map<String, String> settings, String... ids) {
        cluster = new TestingCluster(folder, replicas, settings);
        cluster.start(ids);
    }

    private LeaseGrant register() {
        return cluster.at(cluster.ids().get(0))
                .register(new RegisterQuery(TestingCaller.instance("i", "service", "10.0.0.1", 80), List.of(TAG))
                        .setLeaseMillis(LEASE.toMillis()));
    }

    private long counted(String node, String counter) {
        return cluster.node(node).counters().join().getOrDefault(counter, 0L);
    }

    @Test
    void hotKeyIsReadFromAllItsOwners() {
        Map<String, String> two = Map.of("cluster.replicas", "2");
        try (GossipingNodes nodes = new GossipingNodes(folder)) {
            List<String> all = List.of("a", "b", "c", "d");
            for (String id : all) {
                nodes.start(
                        id,
                        id.equals("a") ? two : Map.of("cluster.replicas", "2", "cluster.seeds", nodes.address("a")));
            }
            nodes.awaitAgreement();
            List<String> owners;
            try (TestingCaller caller = nodes.caller("a")) {
                caller.register(new RegisterQuery(TestingCaller.instance("i", "service", "10.0.0.1", 80), List.of(TAG))
                        .setLeaseMillis(LEASE.toMillis()));
                owners = caller.owners(TAG);
            }
            assertThat(owners).hasSize(2);
            String asked = all.stream()
                    .filter(node -> !owners.contains(node))
                    .findFirst()
                    .orElseThrow();
            try (TestingCaller caller = nodes.caller(asked)) {
                // Detecting a hot key takes a second, in which a fast machine completes a whole round.
                await().atMost(Duration.ofMinutes(3)).untilAsserted(() -> {
                    List<Long> before = peerCalls(nodes, owners);
                    askAtOnce(caller);
                    List<Long> after = peerCalls(nodes, owners);
                    // Concurrent lookups share their calls to an owner, so the total depends on the machine.
                    long first = after.get(0) - before.get(0);
                    long second = after.get(1) - before.get(1);
                    assertThat(Math.min(first, second))
                            .as("the smaller share of %d and %d calls", first, second)
                            .isGreaterThan((first + second) / 4);
                });
            }
        }
    }

    private static List<Long> peerCalls(GossipingNodes nodes, List<String> ids) {
        return ids.stream()
                .map(id -> nodes.node(id).counters().join().getOrDefault("peer.calls", 0L))
                .toList();
    }

    /** Several callers look up the tag as fast as they can. It is not detected as hot for the first second or two. */
    private static void askAtOnce(TestingCaller caller) {
        AtomicInteger calls = new AtomicInteger();
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        ExecutorService callers = Executors.newFixedThreadPool(CALLERS);
        try {
            CompletableFuture.allOf(IntStream.range(0, CALLERS)
                            .mapToObj(number -> CompletableFuture.runAsync(
                                    () -> {
                                        while (calls.incrementAndGet() < 8_000 && System.nanoTime() < endNanos) {
                                            assertThat(caller.tagDiscover(TAG)).containsKey(TAG);
                                        }
                                    },
                                    callers))
                            .toArray(CompletableFuture[]::new))
                    .join();
        } finally {
            callers.shutdownNow();
        }
    }

    @Test
    void aCallerHasOneQuotaAtAllNodes() {
        start(
                2,
                Map.of("admission.mode", "enforce", "quota.calls-per-second", "50", "quota.burst", "50"),
                "a",
                "b",
                "c");
        LeaseGrant grant = register();
        TagDiscoveryQuery query = new TagDiscoveryQuery(List.of(TAG)).setContext(new CallContext().setCaller("greedy"));
        int let = 0;
        int refused = 0;
        long startNanos = System.nanoTime();
        long endNanos = startNanos + TimeUnit.SECONDS.toNanos(4);
        for (int i = 0; System.nanoTime() < endNanos; i++) {
            try {
                assertThat(cluster.at(cluster.ids().get(i % 3)).tagDiscover(query))
                        .containsKey(TAG);
                let++;
            } catch (Overloaded e) {
                assertThat(e.signal()).isEqualTo(Signal.RETRY_AFTER);
                refused++;
            }
        }
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        // The rate, the burst, and the advance that nodes grant before they know the caller's balance.
        assertThat(let).as("refused %d", refused).isLessThan((int) (50 * seconds) + 2 * 50 + 30);
        assertThat(refused).isPositive();
        assertThat(cluster.at("a").tagDiscover(new TagDiscoveryQuery(List.of(TAG))))
                .containsKey(TAG);
        assertThat(cluster.at("b")
                        .heartbeat(new LeaseRef("i", grant.getGeneration()))
                        .getUnknown())
                .isEmpty();
        long counted = cluster.ids().stream()
                .mapToLong(node -> counted(node, "admission.over-quota.normal"))
                .sum();
        assertThat(counted).isEqualTo(refused);
    }

    @Test
    void admittedCallsAreCounted() {
        start(1, Map.of(), "a");
        LeaseGrant grant = register();
        cluster.at("a").tagDiscover(TAG);
        cluster.at("a").heartbeat(new LeaseRef("i", grant.getGeneration()));
        assertThat(counted("a", "admission.admitted.normal")).isEqualTo(1);
        assertThat(counted("a", "admission.admitted.critical")).isEqualTo(2);
        assertThat(counted("a", "admission.shed.normal")).isZero();
    }
}
