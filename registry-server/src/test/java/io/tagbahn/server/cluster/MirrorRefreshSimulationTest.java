// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.cluster.read.RecordMirror;
import io.tagbahn.server.protocol.MirrorLag;
import io.tagbahn.server.protocol.RegisterCommand;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The bound on stale reads of the copy that serves Consul's API. */
@Tag("extended")
class MirrorRefreshSimulationTest {
    private final SimulatedCluster cluster = new SimulatedCluster(1, 3);
    private final Set<String> copied = new HashSet<>();
    private final RecordMirror mirror;

    MirrorRefreshSimulationTest() {
        cluster.startAll(5);
        SimulatedNode node = cluster.node("n0");
        mirror = node.cluster.mirror(
                node::schedule,
                (updated, removed) ->
                        updated.forEach(record -> copied.add(record.id().value())));
        mirror.start();
        assertThat(cluster.runUntil(mirror::isComplete, Duration.ofSeconds(5))).isTrue();
    }

    private <T> T await(CompletionStage<T> stage, Duration most) {
        assertThat(cluster.runUntil(stage.toCompletableFuture()::isDone, most)).isTrue();
        return stage.toCompletableFuture().join();
    }

    private Duration refresh() {
        return await(mirror.refresh(), ClusterConfig.STALE_READ_MAX.plusMillis(10))
                .lag();
    }

    @Test
    void readWithoutARecentConfirmationSeesEveryAcknowledgedWrite() {
        refresh(); // otherwise the mirror's own first catch-up could be a recent confirmation
        for (int i = 0; i < 10; i++) {
            cluster.run(ClusterConfig.STALE_READ_MAX.plusMillis(1));
            RegisterRequest request = new RegisterRequest(
                    Instance.of(new ServiceName("web"), HostPort.parse("10.0.0.1:80"))
                            .withId(new InstanceId("i" + i)),
                    List.of(),
                    Optional.of(Duration.ofHours(1)),
                    RegisterMode.REPLACE,
                    OptionalLong.empty());
            RegisterCommand command = RegisterCommand.of(Namespace.DEFAULT, request);
            await(
                    cluster.node("n2").cluster.coordinator().register(command, cluster.deadline()),
                    Duration.ofSeconds(1));

            assertThat(refresh()).isZero();
            assertThat(copied).contains("i" + i);
        }
    }

    @Test
    void steadyReadsNeverWaitAndShareTheirMessages() {
        refresh();
        int messages = cluster.changeLogReads;
        for (int i = 0; i < 500; i++) {
            assertThat(mirror.refresh().toCompletableFuture()).isCompletedWithValue(new MirrorLag(Duration.ZERO, true));
            cluster.run(Duration.ofMillis(10));
        }

        assertThat(cluster.changeLogReads - messages).isBetween(4 * 5, 4 * 10);
    }

    @Test
    void onePausedNodeDoesNotPreventAConfirmation() {
        cluster.node("n1").process.pause(Duration.ofSeconds(4));
        cluster.run(Duration.ofMillis(1_500));
        refresh();
        cluster.run(Duration.ofMillis(10));

        assertThat(refresh()).isLessThan(Duration.ofMillis(1_100));
    }

    @Test
    void ageIsReportedWhileAllHomesOfAnInstanceMayBeSilent() {
        refresh();
        List.of("n1", "n2", "n3").forEach(id -> cluster.node(id).process.pause(Duration.ofSeconds(4)));
        cluster.run(Duration.ofMillis(1_500));

        assertThat(refresh()).isBetween(Duration.ofMillis(1_500), Duration.ofSeconds(2));
        cluster.run(Duration.ofMillis(100));
        assertThat(refresh()).isBetween(Duration.ofMillis(1_600), Duration.ofSeconds(3));
        cluster.run(Duration.ofSeconds(30));
        assertThat(refresh()).isZero();
    }
}
