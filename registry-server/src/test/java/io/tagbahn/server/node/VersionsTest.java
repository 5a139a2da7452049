// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.net.EventLoops;
import io.tagbahn.rpc.RpcLimits;
import io.tagbahn.rpc.RpcServer;
import io.tagbahn.rpc.RpcService;
import io.tagbahn.server.edge.ThriftMethods;
import io.tagbahn.server.protocol.ProtocolVersion;
import io.tagbahn.server.swim.SwimCounter;
import io.tagbahn.server.swim.TestingPackets;
import io.tagbahn.thrift.peer.Gossip;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes with different peer protocol versions reject each other without affecting other nodes. */
final class VersionsTest {

    private static final int LATER = ProtocolVersion.CURRENT + 1;

    @TempDir
    private Path folder;

    /** Looks like a node of a later protocol version to nodes that try to join it. */
    private static final class LaterNode implements AutoCloseable {
        private final EventLoops loops = EventLoops.start("later-node", 1, System::nanoTime);
        private final RpcServer server;

        LaterNode() {
            RpcService service = new ThriftMethods()
                    .method(
                            "memberAddress",
                            Gossip.memberAddress_args::new,
                            Gossip.memberAddress_result::new,
                            Gossip.memberAddress_result::setSuccess,
                            (arguments, call) -> refused(arguments.getVersion(), "127.0.0.1:1"))
                    .method(
                            "exchange",
                            Gossip.exchange_args::new,
                            Gossip.exchange_result::new,
                            (result, answer) -> result.setSuccess(answer),
                            (arguments, call) -> refused(arguments.getMessage()[0], new byte[0]))
                    .method(
                            "isNewNode",
                            Gossip.isNewNode_args::new,
                            Gossip.isNewNode_result::new,
                            Gossip.isNewNode_result::setSuccess,
                            (arguments, call) -> CompletableFuture.completedFuture(false))
                    .build();
            server = RpcServer.start(
                    loops, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), service, RpcLimits.defaults());
        }

        private static <T> CompletionStage<T> refused(int version, T answer) {
            if (version != LATER) {
                throw new Unauthorized("this is version " + LATER + ", and the caller version " + version);
            }
            return CompletableFuture.completedFuture(answer);
        }

        String address() {
            return "127.0.0.1:" + server.address().getPort();
        }

        @Override
        public void close() {
            server.close();
            loops.close();
        }
    }

    @Test
    void nodeDoesNotStartIfASeedHasAnotherVersion() {
        try (LaterNode later = new LaterNode();
                GossipingNodes nodes = new GossipingNodes(folder)) {
            assertThatThrownBy(() -> nodes.start("a", later.address()))
                    .isInstanceOf(InvalidConfig.class)
                    .hasMessageContainingAll("cluster.seeds", later.address(), "version " + LATER);
        }
    }

    /** It would form its own cluster and report to callers that nothing is registered. */
    @Test
    void nodeDoesNotStartAloneIfPersistedMembersHaveAnotherVersion() throws IOException {
        try (LaterNode later = new LaterNode();
                GossipingNodes nodes = new GossipingNodes(folder)) {
            Path data = Files.createDirectories(folder.resolve("a"));
            Files.writeString(data.resolve("peers"), later.address() + "\n");
            assertThatThrownBy(() -> nodes.start("a"))
                    .isInstanceOf(InvalidConfig.class)
                    .hasMessageContainingAll(data.toString(), later.address(), "version " + LATER);
        }
    }

    @Test
    void nodesOfAnotherVersionAreRefusedAndDisturbNobody() throws IOException {
        try (GossipingNodes nodes = new GossipingNodes(folder)) {
            nodes.start("a");
            nodes.start("b", nodes.address("a"));
            nodes.awaitAgreement();
            HostPort forMembers = nodes.node("a").memberAddress().orElseThrow();
            try (TestingCaller a = nodes.caller("a");
                    TestingCaller port = new TestingCaller(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), forMembers.port()))) {
                assertThat(a.memberAddress("tagbahn"))
                        .as("asked by a node that says no version")
                        .isEqualTo(forMembers.toString());
                assertThatThrownBy(() -> a.memberAddress("tagbahn", LATER))
                        .isInstanceOf(Unauthorized.class)
                        .hasMessageContainingAll("version " + ProtocolVersion.CURRENT, "version " + LATER);
                byte[] request = {LATER, 1, 0};
                assertThatThrownBy(() -> port.exchange("127.0.0.1:1", request))
                        .isInstanceOf(Unauthorized.class)
                        .hasMessageContaining("version " + LATER);
                long bad = count(nodes);
                byte[] death = TestingPackets.death("tagbahn", "a", "b", 1L << 40);
                death[0] = LATER;
                try (DatagramSocket socket = new DatagramSocket()) {
                    socket.send(new DatagramPacket(
                            death, death.length, InetAddress.getLoopbackAddress(), forMembers.port()));
                }
                await().until(() -> count(nodes) > bad);
                nodes.awaitAgreement();
                assertThat(a.members(null)).extracting(member -> member.getId()).containsExactlyInAnyOrder("a", "b");
            }
            Map<SwimCounter, Long> ofB = nodes.node("b").memberCounts().join();
            assertThat(ofB.get(SwimCounter.REFUTATIONS))
                    .as("nobody took b for dead")
                    .isZero();
        }
    }

    private static long count(GossipingNodes nodes) {
        return nodes.node("a").memberCounts().join().getOrDefault(SwimCounter.BAD_MESSAGES, 0L);
    }
}
