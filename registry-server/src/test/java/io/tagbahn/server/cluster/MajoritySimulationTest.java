// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Scope;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.model.TokenRequest;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.cluster.write.WriteResult;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.sim.SwimCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who may acknowledge a durable write, while nodes crash, leave and return. */
@Tag("extended")
final class MajoritySimulationTest {
    private static final Duration FORGET = Duration.ofSeconds(15);
    private static final Duration MEETING_MAX = Duration.ofSeconds(60);

    private final SimulatedCluster cluster = new SimulatedCluster(1, 3);

    MajoritySimulationTest() {
        cluster.forget = FORGET;
    }

    private void start(int nodes) {
        cluster.startAll(nodes);
        cluster.run(Duration.ofSeconds(1));
    }

    private void restart(int... numbers) {
        int expected = cluster.running().size() + numbers.length;
        Arrays.stream(numbers).forEach(cluster::start);
        assertThat(cluster.runUntil(
                        () -> cluster.running().size() == expected
                                && cluster.running().stream()
                                        .allMatch(
                                                node -> node.cluster.ownership().isReady()),
                        MEETING_MAX))
                .isTrue();
        cluster.run(Duration.ofSeconds(1));
    }

    private void leave(String id) {
        cluster.leave(id);
        cluster.run(Duration.ofSeconds(4));
    }

    private WriteResult persist(String via) {
        Instance instance = Instance.of(new ServiceName("db"), HostPort.parse("10.0.0.1:5432"));
        RegisterCommand command = RegisterCommand.of(RegisterRequest.persistent(instance, List.of()));
        CompletableFuture<WriteResult> written = cluster.node(via)
                .cluster
                .coordinator()
                .registerPersistent(command, cluster.deadline())
                .toCompletableFuture();
        assertThat(cluster.runUntil(written::isDone, Duration.ofSeconds(5))).isTrue();
        return written.join();
    }

    @Test
    void onlyTheLargerSideOfALongPartitionGoesOn() {
        start(5);
        List.of(0, 1).forEach(node -> cluster.members.network().side(SwimCluster.address(node), 1));

        cluster.run(FORGET.multipliedBy(2));
        cluster.kill("n4");
        cluster.run(Duration.ofSeconds(5));

        assertThat(persist("n2").copiesWanted()).isEqualTo(3);
        assertThatThrownBy(() -> persist("n0"))
                .hasMessageContaining("only 2 of 5 nodes")
                .hasMessageContaining("cluster.lost-nodes=n2,n3,n4");
    }

    @Test
    void nodesThatLeftWaitForTheOneThatWentOnAlone() {
        start(3);
        leave("n0");
        leave("n1");
        assertThat(persist("n2").copiesWanted()).isEqualTo(1);
        cluster.kill("n2");

        restart(0, 1);
        assertThatThrownBy(() -> persist("n0")).hasMessageEndingWith("cluster.lost-nodes=n2");

        restart(2);
        assertThat(persist("n0").copiesMade()).isEqualTo(3);
    }

    @Test
    void twoOfThreeNodesAreEnoughAfterAllShutDownTogether() {
        start(3);
        List.of("n0", "n1", "n2").forEach(cluster::leave);
        cluster.run(Duration.ofSeconds(15));

        restart(0, 1);

        assertThat(persist("n1").copiesMade()).isEqualTo(2);
    }

    @Test
    void aCrashDuringARollingRestartLeavesAMajority() {
        start(3);
        leave("n0");
        cluster.kill("n1");

        restart(0);
        cluster.run(Duration.ofSeconds(5));

        assertThat(persist("n2").copiesMade()).isEqualTo(2);
    }

    @Test
    void failedNodesCanBeReplacedInTurn() {
        cluster.forget = Duration.ofHours(1);
        start(3);

        for (int failed = 0; failed < 2; failed++) {
            cluster.kill(SwimCluster.id(failed));
            cluster.run(Duration.ofSeconds(5));
            restart(3 + failed);
        }

        assertThat(persist("n4").copiesWanted()).isEqualTo(3);
    }

    @Test
    void newNodesServeReadsButNoDurableWritesBesideTheLastSurvivor() {
        start(3);
        persist("n0");
        List.of("n0", "n1").forEach(cluster::kill);
        cluster.run(Duration.ofSeconds(10));

        restart(3, 4);

        assertThat(cluster.running()).noneMatch(node -> node.cluster.ownership().isStale());
        assertThatThrownBy(() -> persist("n3")).hasMessageEndingWith("cluster.lost-nodes=n0,n1");
    }

    @Test
    void oneSurvivorDeclaresTheLostNodesForAll() {
        start(5);
        List.of("n0", "n2", "n3", "n4").forEach(cluster::kill);
        cluster.run(Duration.ofSeconds(10));

        cluster.lostNodes = Set.of("n2", "n3", "n4");
        restart(0);

        assertThat(persist("n1").copiesWanted()).isEqualTo(2);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4})
    void nodesThatJoinTogetherNeverRejectAValidToken(long seed) {
        SimulatedCluster growing = new SimulatedCluster(seed, 3);
        growing.startAll(1);
        TokenRequest request =
                new TokenRequest(Set.of(Scope.READ), TokenLimits.NONE, Optional.empty(), Optional.empty());
        Token.Created created =
                Token.create(request, "test", Instant.ofEpochMilli(growing.now().epochMillis()), growing.random);
        growing.node("n0").tokens.replicate(List.of(created.token()), growing.deadline());
        Optional<String> token = Optional.of(created.toNewToken(List.of()).token());

        List.of(1, 2, 3).forEach(growing::start);

        assertThat(growing.runUntil(
                        () -> growing.running().stream()
                                        .filter(node -> accepts(node, token))
                                        .count()
                                == 4,
                        MEETING_MAX))
                .isTrue();
    }

    /** Lets the rejection of the token fail the test. */
    private static boolean accepts(SimulatedNode node, Optional<String> token) {
        try {
            return node.access.caller(token).has(Scope.READ);
        } catch (NotReady e) {
            return false;
        }
    }
}
