// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.InstanceId;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.protocol.GenerationClaim;
import java.time.Duration;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The lock on changes of the ontologies, when the node that is asked first has missed a release, as it does during a pause. */
final class ChangeLockSimulationTest {

    private final SimulatedCluster cluster = new SimulatedCluster(1, 3);

    @BeforeEach
    void leaveAClaimOnTheFirstNode() {
        cluster.startAll(3);
        cluster.run(Duration.ofSeconds(10));
        SimulatedNode node = cluster.running().getLast();
        ClusterContext context = node.cluster.context();
        Replica first = context.replicas(context.view()).stream()
                .min(Comparator.comparing(Replica::id))
                .orElseThrow();
        var claim = new GenerationClaim(
                new InstanceId("urn:tagbahn:lock:ontologies"), Long.MAX_VALUE, 1, Duration.ofSeconds(15));
        var granted = cluster.call(node, deadline -> first.persistent().claim(claim, deadline));
        cluster.run(Duration.ofMillis(100));
        assertThat(granted).isCompletedWithValue(true);
    }

    /** Returns a future that completes when the change starts. The change lasts until {@code end} completes. */
    private CompletableFuture<Boolean> change(int index, CompletableFuture<Boolean> end) {
        SimulatedNode node = cluster.running().get(index);
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        var _ = cluster.call(
                node,
                _ -> node.ontologies.exclusivelyIfPossible(
                        () -> {
                            started.complete(true);
                            return end;
                        },
                        cluster.nowNanos() + Duration.ofMinutes(2).toNanos()));
        return started;
    }

    @Test
    void majorityGrantsTheLockToOneChangeAtATime() {
        CompletableFuture<Boolean> end = new CompletableFuture<>();
        CompletableFuture<Boolean> one = change(1, end);
        CompletableFuture<Boolean> other = change(2, end);

        assertThat(cluster.runUntil(() -> one.isDone() || other.isDone(), Duration.ofSeconds(5)))
                .as("a change has started")
                .isTrue();
        cluster.run(Duration.ofSeconds(30));
        assertThat(one.isDone()).isNotEqualTo(other.isDone());

        end.complete(true);
        assertThat(cluster.runUntil(() -> one.isDone() && other.isDone(), Duration.ofSeconds(5)))
                .isTrue();
    }
}
