// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.cluster.read.LookupResult;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.sim.Seeds;
import io.tagbahn.server.sim.SimNetwork.Protocol;
import io.tagbahn.server.sim.SwimCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Lasting faults of one direction and one protocol. {@code -Dcluster.seeds=N} runs each with N seeds. */
@Tag("extended")
final class FirewallSimulationTest {

    /** The bounds that the manual states. */
    private static final Duration INBOUND_BOUND = Duration.ofSeconds(15);

    private static final Duration OUTBOUND_BOUND = Duration.ofSeconds(20);

    private static final Duration RECOVERY = Duration.ofSeconds(10);
    private static final int NODES_MAX = 5;

    enum Fault {
        TCP_IN,
        TCP_OUT,
        TCP_BOTH,
        ALL_IN,
        UDP_IN,
        UDP_OUT;

        boolean losesWrites() {
            return this != UDP_IN && this != UDP_OUT;
        }

        Duration bound() {
            return this == TCP_OUT ? OUTBOUND_BOUND : INBOUND_BOUND;
        }
    }

    private final List<String> services = new ArrayList<>();
    private SimulatedCluster cluster = new SimulatedCluster(1, 2);

    private void block(Protocol protocol, int from, int to) {
        cluster.members.network().block(protocol, SwimCluster.address(from), SwimCluster.address(to));
    }

    private void inject(Fault fault, int node) {
        for (int other = 0; other < NODES_MAX; other++) {
            switch (fault) {
                case TCP_IN -> block(Protocol.TCP, other, node);
                case TCP_OUT -> block(Protocol.TCP, node, other);
                case UDP_IN -> block(Protocol.UDP, other, node);
                case UDP_OUT -> block(Protocol.UDP, node, other);
                case TCP_BOTH -> {
                    block(Protocol.TCP, other, node);
                    block(Protocol.TCP, node, other);
                }
                case ALL_IN -> {
                    block(Protocol.TCP, other, node);
                    block(Protocol.UDP, other, node);
                }
            }
        }
    }

    private boolean serves(String id) {
        SimulatedNode node = cluster.nodes.get(id);
        return node != null && node.cluster.isReady() && !node.cluster.isStalled();
    }

    private void runWhileServing(Duration length, String... healthy) {
        assertThat(cluster.runUntil(() -> !Stream.of(healthy).allMatch(this::serves), length))
                .as("a healthy node stopped serving")
                .isFalse();
    }

    private <T> T await(CompletionStage<T> call) {
        CompletableFuture<T> response = call.toCompletableFuture();
        assertThat(cluster.runUntil(response::isDone, RECOVERY)).isTrue();
        return response.join();
    }

    private void registerServices() {
        for (int i = 0; i < 10; i++) {
            String service = "cards-" + services.size();
            services.add(service);
            RegisterRequest request = new RegisterRequest(
                    Instance.of(new ServiceName(service), HostPort.parse("10.1.0.1:80")),
                    List.of(),
                    Optional.of(Duration.ofHours(1)),
                    RegisterMode.REPLACE,
                    OptionalLong.empty());
            await(cluster.node("n0").cluster.coordinator().register(RegisterCommand.of(request), cluster.deadline()));
        }
    }

    private LookupResult lookUp(String node) {
        return await(cluster.node(node).cluster.find(List.copyOf(services), cluster.deadline()));
    }

    private void assertCompleteResults(String... nodes) {
        for (String node : nodes) {
            LookupResult result = lookUp(node);
            assertThat(serves(node)).as("%s serves", node).isTrue();
            assertThat(result.mayBeIncomplete())
                    .as("the result of %s is marked", node)
                    .isFalse();
            assertThat(result.peers()).as("the result of %s", node).allMatch(instances -> instances.size() == 1);
        }
    }

    private void healAndCheckAllNodes() {
        cluster.members.network().heal();
        runWhileServing(RECOVERY, "n0");
        assertCompleteResults(cluster.nodes.keySet().toArray(String[]::new));
    }

    static Stream<Arguments> faults() {
        return LongStream.rangeClosed(1, Long.getLong("cluster.seeds", 2))
                .boxed()
                .flatMap(seed -> Stream.of(Fault.values()).map(fault -> Arguments.of(fault, seed)));
    }

    @ParameterizedTest(name = "{0}, seed {1}")
    @MethodSource("faults")
    void memberServesCompleteResultsOrNone(Fault fault, long seed) {
        cluster = new SimulatedCluster(seed, 1 + (int) (seed % 3));
        cluster.startAll(seed % 2 == 0 ? NODES_MAX : 3);
        registerServices();

        inject(fault, 2);
        runWhileServing(fault.bound(), "n0", "n1");

        assertThat(cluster.runUntil(() -> serves("n2") == fault.losesWrites(), RECOVERY))
                .isFalse();
        registerServices();
        assertCompleteResults("n0", "n1", fault.losesWrites() ? "n1" : "n2");
        healAndCheckAllNodes();
    }

    @Seeds(count = 2, always = 2)
    void blockedNewNodesNeitherServeNorVoteNorDelayAnotherJoin(long seed) {
        cluster = new SimulatedCluster(seed, 3);
        cluster.startAll(2);
        inject(Fault.TCP_IN, 2);
        inject(seed % 2 == 0 ? Fault.ALL_IN : Fault.TCP_IN, 3);

        Stream.of(2, 3, 4).forEach(cluster::start);

        assertThat(cluster.runUntil(() -> serves("n2") || serves("n3") || !serves("n0"), OUTBOUND_BOUND))
                .isFalse();
        registerServices();
        assertCompleteResults("n0", "n1", "n4");
        assertThat(cluster.node("n0").cluster.voters()).containsExactly("n0", "n1", "n4");
        healAndCheckAllNodes();
    }

    @Test
    void singleNodeKeepsItsMajorityBesideABlockedNewNode() {
        cluster.startAll(1);
        inject(Fault.TCP_IN, 1);

        cluster.start(1);
        runWhileServing(INBOUND_BOUND, "n0");

        assertThat(serves("n1")).isFalse();
        assertThat(cluster.node("n0").cluster.context().quorum().allowsWrite(List.of("n0")))
                .isTrue();
    }

    /** A new rule spares the connections that exist, so only a member that connects later is affected. */
    @Test
    void nodeThatOnlyOneMemberCannotReachStopsServing() {
        cluster.startAll(3);

        block(Protocol.TCP, 0, 2);
        runWhileServing(INBOUND_BOUND, "n0", "n1");

        assertThat(serves("n2")).isFalse();
    }

    @Test
    void healthyNodeKeepsServingAfterTheOtherHealthyOneHasCrashed() {
        cluster.startAll(3);
        inject(Fault.TCP_OUT, 2);
        cluster.run(OUTBOUND_BOUND);

        cluster.crash("n1");

        runWhileServing(Duration.ofSeconds(30), "n0");
        assertThat(serves("n2")).isFalse();
    }

    @Test
    void blockedNodeThatOutlivesTheOthersMarksItsResults() {
        cluster.startAll(2);
        inject(Fault.TCP_IN, 1);
        cluster.run(INBOUND_BOUND);
        registerServices();

        cluster.crash("n0");
        cluster.run(RECOVERY);

        assertThat(serves("n1")).isTrue();
        assertThat(lookUp("n1").mayBeIncomplete()).isTrue();
    }

    @Test
    void allNodesKeepServingIfNoneReachesAnother() {
        cluster.startAll(3);

        Stream.of(0, 1, 2).forEach(node -> inject(Fault.TCP_IN, node));

        runWhileServing(Duration.ofSeconds(30), "n0", "n1", "n2");
    }

    @Seeds(count = 2, always = 2)
    void slowLinksPausesAndPartitionsStopNoNode(long seed) {
        cluster = new SimulatedCluster(seed, 3);
        cluster.startAll(3);

        cluster.delayNanosMax = 1_500 * SimulatedCluster.MILLI;
        runWhileServing(OUTBOUND_BOUND, "n0", "n1", "n2");
        cluster.delayNanosMax = SimulatedCluster.MILLI;
        for (int seconds : List.of(2, 2, 2, 4, 15)) {
            cluster.node("n2").process.pause(Duration.ofSeconds(seconds));
            runWhileServing(Duration.ofSeconds(seconds).plusMillis(300), "n0", "n1", "n2");
        }
        for (int side : List.of(1, 0)) {
            cluster.members.network().side(SwimCluster.address(2), side);
            runWhileServing(OUTBOUND_BOUND, "n0", "n1", "n2");
        }
    }
}
