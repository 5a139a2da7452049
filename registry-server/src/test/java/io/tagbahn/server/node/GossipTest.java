// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCaller.instance;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.NotReady;
import io.tagbahn.server.swim.SwimCounter;
import io.tagbahn.text.SystemError;
import io.tagbahn.thrift.CallContext;
import io.tagbahn.thrift.MemberState;
import io.tagbahn.thrift.RegisterQuery;
import io.tagbahn.thrift.TagDiscoveryQuery;
import java.io.IOException;
import java.io.OutputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Gossip membership over loopback sockets. */
@Tag("extended")
final class GossipTest {

    @TempDir
    private Path folder;

    @Test
    void threeNodesFindEachOtherThroughOneAndAnswerForAll() {
        try (GossipingNodes nodes = new GossipingNodes(folder)) {
            nodes.start("a");
            nodes.start("b", nodes.address("a"));
            nodes.start("c", nodes.address("b"));
            nodes.awaitAgreement();
            try (TestingCaller a = nodes.caller("a");
                    TestingCaller c = nodes.caller("c")) {
                assertThat(a.register(instance("i", "books", "10.0.0.1", 80), "urn:x")
                                .getCopiesMade())
                        .isEqualTo(3);
                assertThat(c.tagDiscover("urn:x").get("urn:x")).hasSize(1);
                assertThat(a.owners("urn:x")).hasSize(3).isEqualTo(c.owners("urn:x"));
                assertThat(a.members(null))
                        .allSatisfy(member -> assertThat(member.getRingShare()).isBetween(0.2, 0.5));
            }
            assertThat(nodes.node("b").status().replicas()).isEqualTo(3);
        }
    }

    /** The only seed of all other nodes restarts, and has no seed of its own. */
    @Test
    void restartedOnlySeedRejoinsAndReturnsNoEmptyResult() {
        try (GossipingNodes nodes = new GossipingNodes(folder)) {
            String listen = "127.0.0.1:" + nodes.start("a").address().getPort();
            String seed = nodes.address("a");
            nodes.start("b", seed);
            nodes.start("c", seed);
            nodes.awaitAgreement();
            try (TestingCaller b = nodes.caller("b")) {
                b.register(new RegisterQuery(instance("i", "books", "10.0.0.1", 80), List.of("urn:x"))
                        .setLeaseMillis(3_600_000));
            }
            nodes.kill("a");
            nodes.start("a", listen, Map.of("cluster.listen", "127.0.0.1:0"));
            try (TestingCaller a = nodes.caller("a")) {
                // It refuses lookups until it has the fallback lists, and its first result is not empty.
                TagDiscoveryQuery query =
                        new TagDiscoveryQuery(List.of("urn:x")).setContext(new CallContext().setDeadlineMillis(20_000));
                var first = await().ignoreExceptionsInstanceOf(NotReady.class)
                        .until(() -> a.tagDiscoverResult(query), any -> true);
                assertThat(first.getPeers()).containsOnlyKeys("urn:x");
            }
            nodes.awaitAgreement();
        }
    }

    @Tag("slow")
    @Test
    void clusterReclaimsAnEmptyNodeAtItsSeedAddressButNotAForeignOne() throws IOException {
        try (GossipingNodes nodes = new GossipingNodes(folder)) {
            nodes.start("foreign");
            String foreignId = registerAndAwaitClusterId(nodes, "foreign");
            nodes.kill("foreign");
            nodes.start("a");
            String seed = nodes.address("a");
            Map<String, String> anyMemberPort = Map.of("cluster.listen", "127.0.0.1:0");
            nodes.start("b", seed);
            nodes.awaitAgreement();
            String id = registerAndAwaitClusterId(nodes, "b");
            nodes.kill("a");
            // A restart establishes the id at once, however young the cluster is.
            String address = nodes.address("b");
            nodes.kill("b");
            nodes.start("a", seed, anyMemberPort);
            nodes.start("b", address, Map.of("cluster.seeds", seed, "cluster.listen", "127.0.0.1:0"));
            nodes.awaitAgreement();
            nodes.kill("a");

            Node foreign = nodes.start("foreign", seed, anyMemberPort);
            await().until(() ->
                    nodes.node("b").memberCounts().join().getOrDefault(SwimCounter.FOREIGN_MESSAGES, 0L) > 0);
            try (TestingCaller caller = nodes.caller("foreign")) {
                assertThat(GossipingNodes.alive(caller)).containsExactly("foreign");
            }
            assertThat(foreign.status().clusterId()).contains(foreignId);
            nodes.kill("foreign");

            Node empty = nodes.start("empty", seed, anyMemberPort);
            nodes.awaitAgreement();
            assertThat(awaitClusterId(empty)).isEqualTo(id);
            assertThat(Files.readString(folder.resolve("empty").resolve("cluster-id")))
                    .isEqualTo(id + "\n");
        }
    }

    private static String registerAndAwaitClusterId(GossipingNodes nodes, String node) {
        assertThat(nodes.node(node).status().clusterId()).isEmpty();
        try (TestingCaller caller = nodes.caller(node)) {
            caller.register(instance("i", "books", "10.0.0.1", 80), "urn:x");
        }
        return awaitClusterId(nodes.node(node));
    }

    /** A node reports its cluster id once the id is on disk, and its readiness does not wait for that write. */
    private static String awaitClusterId(Node node) {
        return await().until(() -> node.status().clusterId(), Optional::isPresent)
                .orElseThrow();
    }

    @Test
    void killedNodeIsNoticedAndBackAtItsAddressSoonAfterItsStart() {
        try (GossipingNodes nodes = new GossipingNodes(folder)) {
            nodes.start("a");
            nodes.start("b", nodes.address("a"));
            nodes.start("c", nodes.address("a"));
            nodes.awaitAgreement();
            String address = nodes.address("c");
            String forMembers = nodes.node("c").memberAddress().orElseThrow().toString();
            nodes.kill("c");
            try (TestingCaller a = nodes.caller("a")) {
                await().until(() -> GossipingNodes.member(a, "c").getState() == MemberState.DEAD);
                nodes.awaitAgreement();
                long incarnation = GossipingNodes.member(a, "c").getIncarnation();
                // No seeds: the persisted members are enough.
                nodes.start("c", address, Map.of("cluster.listen", forMembers));
                nodes.awaitAgreement();
                assertThat(GossipingNodes.member(a, "c").getIncarnation()).isGreaterThan(incarnation);
            }
        }
    }

    @Test
    void leavingNodeIsNoLongerAMemberOnceStopped() {
        try (GossipingNodes nodes = new GossipingNodes(folder)) {
            nodes.start("a");
            nodes.start("b", nodes.address("a"));
            nodes.start("c", nodes.address("a"));
            nodes.awaitAgreement();
            nodes.leave("b");
            try (TestingCaller a = nodes.caller("a");
                    TestingCaller c = nodes.caller("c")) {
                for (TestingCaller caller : List.of(a, c)) {
                    await().until(() -> GossipingNodes.member(caller, "b").getState() == MemberState.LEFT);
                }
            }
        }
    }

    @Tag("slow")
    @Test
    void nodesThatJoinAtOnceAgree() {
        ExecutorService starters = Executors.newFixedThreadPool(8);
        try (GossipingNodes nodes = new GossipingNodes(folder)) {
            nodes.start("n0");
            List<CompletableFuture<Node>> starts = new ArrayList<>();
            for (int i = 1; i <= 8; i++) {
                String id = "n" + i;
                starts.add(CompletableFuture.supplyAsync(() -> nodes.start(id, nodes.address("n0")), starters));
            }
            starts.forEach(CompletableFuture::join);
            nodes.awaitAgreement();
            assertThat(nodes.node("n8").status().ready()).isTrue();
        } finally {
            starters.shutdownNow();
        }
    }

    @Tag("slow")
    @Test
    void garbageOnMemberPortsIsCountedAndIgnored() throws IOException {
        long seed = 17;
        SplittableRandom random = new SplittableRandom(seed);
        try (GossipingNodes nodes = new GossipingNodes(folder)) {
            nodes.start("a");
            nodes.start("b", nodes.address("a"));
            nodes.awaitAgreement();
            int port = nodes.node("a").memberAddress().orElseThrow().port();
            try (DatagramSocket socket = new DatagramSocket()) {
                for (int i = 0; i < 500; i++) {
                    byte[] bytes = new byte[random.nextInt(i % 50 == 0 ? 60_000 : 1_500)];
                    random.nextBytes(bytes);
                    socket.send(new DatagramPacket(bytes, bytes.length, InetAddress.getLoopbackAddress(), port));
                }
            }
            for (int i = 0; i < 20; i++) {
                byte[] bytes = new byte[1 + random.nextInt(5_000)];
                random.nextBytes(bytes);
                try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
                        OutputStream out = socket.getOutputStream()) {
                    out.write(bytes);
                } catch (IOException closedOnUs) {
                    assertThat(closedOnUs)
                            .as("seed %d", seed)
                            .matches(error -> SystemError.connectionReset().matches(error)
                                    || SystemError.brokenPipe().matches(error));
                }
            }
            await().atMost(Duration.ofSeconds(10))
                    .until(() ->
                            nodes.node("a").memberCounts().join().getOrDefault(SwimCounter.BAD_MESSAGES, 0L) > 100);
            nodes.awaitAgreement();
            try (TestingCaller b = nodes.caller("b")) {
                assertThat(b.members(null)).as("seed %d", seed).hasSize(2);
            }
        }
    }

    @Test
    void nodeOfAnotherClusterIsNotAdmitted() {
        try (GossipingNodes nodes = new GossipingNodes(folder)) {
            nodes.start("a");
            nodes.start("b", Map.of("cluster.name", "other"));
            int port = nodes.node("a").memberAddress().orElseThrow().port();
            assertThatThrownBy(() -> {
                        try (TestingCaller a = nodes.caller("a")) {
                            a.memberAddress("other");
                        }
                    })
                    .hasMessageContaining("another cluster");
            try (TestingCaller a = nodes.caller("a")) {
                assertThat(a.memberAddress("tagbahn")).isEqualTo("127.0.0.1:" + port);
                assertThat(a.members(null)).hasSize(1);
            }
        }
    }

    @Tag("slow")
    @Test
    void nodeThatStopsWhileJoiningNeverBecomesReady() {
        try (GossipingNodes nodes = new GossipingNodes(folder)) {
            TestNodes.awaitReady(List.of(nodes.start("a")));
            // The node listens only on IPv4, so nobody reaches it, and its join cannot end.
            Node joining = nodes.start("b", Map.of("cluster.seeds", nodes.address("a"), "node.advertise", "[::1]:1"));

            CompletableFuture<Void> stopped = CompletableFuture.runAsync(joining::close);

            await().pollInterval(Duration.ofMillis(1))
                    .failFast("b is ready", () -> joining.cluster().isReady())
                    .until(stopped::isDone);
            assertThat(stopped).isCompleted();
        }
    }

    @Test
    void nonLoopbackNodeNeedsExplicitPermissionToJoin() {
        assertThatThrownBy(() -> TestNodes.start(
                        folder,
                        Map.of(
                                "node.listen", "0.0.0.0:0",
                                "node.advertise", "127.0.0.1:1",
                                "access.mode", "open",
                                "cluster.seeds", "127.0.0.1:2")))
                .isInstanceOf(InvalidConfig.class)
                .hasMessageContaining("cluster.plain");
    }

    @Tag("slow")
    @Test
    void corruptMemberFileDoesNotPreventStartup() throws IOException {
        Files.createDirectories(folder.resolve("a"));
        Files.writeString(folder.resolve("a").resolve("incarnation"), "many\n");
        Files.writeString(folder.resolve("a").resolve("cluster-id"), "ffffffffffffffff\n");
        Files.writeString(folder.resolve("a").resolve("peers"), "nowhere\n\n:::1\n");
        try (GossipingNodes nodes = new GossipingNodes(folder)) {
            nodes.start("a");
            nodes.awaitAgreement();
            assertThat(nodes.node("a").status().ready()).isTrue();
        }
    }
}
