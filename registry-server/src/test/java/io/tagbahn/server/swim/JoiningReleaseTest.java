// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Locality;
import io.tagbahn.model.MemberState;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.net.EventLoops;
import io.tagbahn.rpc.RpcLimits;
import io.tagbahn.rpc.RpcServer;
import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.NodeStage;
import io.tagbahn.server.edge.peer.GossipClient;
import io.tagbahn.server.edge.peer.GossipEdge;
import io.tagbahn.server.gossip.Roster;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The first exchange of a join, between nodes that announce various releases. */
final class JoiningReleaseTest {

    private static final HostPort ADDRESS = HostPort.parse("127.0.0.1:1");
    private static final ClusterMember SELF =
            new ClusterMember("self", ADDRESS, ADDRESS, Locality.UNKNOWN, 1, NodeStage.JOINING, MemberState.ALIVE, 1);
    private static final Map<String, String> CURRENT = new Roster(SELF).ownMetadata();
    private static final String RELEASE = CURRENT.getOrDefault("release", "");

    private final EventLoops loops = EventLoops.start("test", 1, System::nanoTime);
    private final List<byte[]> admitted = new CopyOnWriteArrayList<>();
    private final List<Unauthorized> rejections = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        loops.close();
    }

    private static Map<String, String> release(int majorsAhead, int minorsAhead) {
        int dot = RELEASE.indexOf('.');
        int major = Integer.parseInt(RELEASE.substring(0, dot)) + majorsAhead;
        int minor = minorsAhead + (majorsAhead == 0 ? Integer.parseInt(RELEASE.substring(dot + 1)) : 0);
        return Map.of("release", major + "." + minor);
    }

    static Stream<Map<String, String>> adjacent() {
        return Stream.of(release(0, -1), CURRENT, release(0, 1), release(1, 0));
    }

    static Stream<Map<String, String>> distant() {
        return Stream.of(
                Map.of("plan", "0,3,3", "links", "", "link-state", ""),
                Map.of("release", "none"),
                release(0, -2),
                release(0, 2),
                release(1, 1));
    }

    private static Claim.Alive alive(String id, Map<String, String> metadata) {
        return new Claim.Alive(new NodeRecord(id, ADDRESS, ADDRESS, 1, 100, Locality.UNKNOWN, metadata), 1);
    }

    private void join(Map<String, String> joining, Map<String, String> member) {
        byte[] request = StreamCodec.encode(new StreamMessage.Request("shop", alive("joining", joining), true, 0));
        byte[] reply =
                StreamCodec.encode(new StreamMessage.FullState("shop", alive("member", member), false, List.of()));
        GossipEdge.Receiver receiver = (sender, message) -> {
            admitted.add(message);
            return CompletableFuture.completedFuture(reply);
        };
        try (RpcServer server = RpcServer.start(
                loops,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                GossipEdge.streams(() -> receiver, System::nanoTime),
                RpcLimits.defaults())) {
            GossipClient client =
                    new GossipClient(loops, "shop", SELF, Optional.empty(), List.of(Optional.empty()), new Random(1));
            client.onRejection(rejections::add);
            client.exchange(HostPort.parse("127.0.0.1:" + server.address().getPort()), request, Duration.ofSeconds(30))
                    .toCompletableFuture()
                    .join();
        }
    }

    @ParameterizedTest
    @MethodSource("adjacent")
    void adjacentReleasesJoinEachOther(Map<String, String> other) {
        join(other, CURRENT);
        join(CURRENT, other);

        assertThat(admitted).hasSize(2);
        assertThat(rejections).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("distant")
    void memberRefusesADistantRelease(Map<String, String> other) {
        assertThatThrownBy(() -> join(other, CURRENT)).hasCauseInstanceOf(Unauthorized.class);

        assertThat(admitted).isEmpty();
        assertThat(rejections).hasSize(1);
    }

    @ParameterizedTest
    @MethodSource("distant")
    void joiningNodeRefusesAClusterOfADistantRelease(Map<String, String> other) {
        assertThatThrownBy(() -> join(CURRENT, other)).hasCauseInstanceOf(Unauthorized.class);

        assertThat(rejections).hasSize(1);
    }

    @Test
    void refusalGivesTheUpgradeStep() {
        assertThatThrownBy(() -> join(Map.of(), CURRENT))
                .hasMessageContainingAll(
                        "node joining runs a release before 0.9",
                        "upgrade one release at a time, so that every node runs the release before " + RELEASE);
    }
}
