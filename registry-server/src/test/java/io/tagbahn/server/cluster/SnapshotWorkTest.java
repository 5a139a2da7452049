// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static io.tagbahn.server.cluster.NamespaceWorkload.in;
import static io.tagbahn.server.cluster.NamespaceWorkload.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.AdminState;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.StoreKeys;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Counts the work that a node does for each namespace of a snapshot. It must not grow with the number of namespaces. */
final class SnapshotWorkTest {

    private static final CallContext OPERATOR = in(Namespace.DEFAULT);

    private final SimulatedCluster cluster = new SimulatedCluster(1, 3);
    private final SimulatedTableStore disk = new SimulatedTableStore(() -> false);

    @BeforeEach
    void start() {
        cluster.withServices = true;
        cluster.tableStores.put("n0/namespaces", disk);
        cluster.startAll(1);
        cluster.run(Duration.ofSeconds(1));
    }

    private SimulatedServices services() {
        return cluster.node("n0").services.orElseThrow();
    }

    private <T> T result(CompletionStage<T> call) {
        CompletableFuture<T> result = call.toCompletableFuture();
        assertThat(cluster.runUntil(result::isDone, Duration.ofMinutes(1))).isTrue();
        return result.join();
    }

    private static List<NamespaceInfo> teams(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new NamespaceInfo(new Namespace("team-" + i), List.of()))
                .toList();
    }

    private void putAll(List<NamespaceInfo> definitions) {
        result(services().namespaces().putAll(definitions, OPERATOR));
    }

    @Test
    void aBatchOfDefinitionsSavesTheTableOnce() {
        putAll(teams(NamespaceInfo.BATCH_MAX));

        assertThat(disk.writes).isOne();
        assertThat(disk.load()).hasSize(NamespaceInfo.BATCH_MAX);
    }

    @Test
    void anInvalidBatchChangesNothing() {
        NamespaceInfo first = teams(1).get(0);
        NamespaceInfo dangling = new NamespaceInfo(new Namespace("top"), List.of(new Namespace("absent")));

        assertThatThrownBy(() -> putAll(teams(NamespaceInfo.BATCH_MAX + 1))).hasMessageContaining("1 to 100");
        assertThatThrownBy(() -> putAll(List.of(first, first))).hasMessageContaining("twice");
        assertThatThrownBy(() -> putAll(List.of(first, dangling))).hasMessageContaining("'absent' does not exist");
        assertThat(disk.load()).isEmpty();
    }

    /** The ids are at both ends of the sort order, and names such as team-1 and team-10 share a prefix. */
    @Test
    void exportingANamespaceReadsOnlyItsOwnCopies() {
        List<InstanceId> ids = List.of(new InstanceId("!"), new InstanceId("db"), new InstanceId("\uff5a"));
        putAll(teams(30));
        List<Namespace> namespaces = result(services().namespaces().list(false, OPERATOR)).stream()
                .map(status -> status.definition().name())
                .toList();
        AdminState drained = new AdminState(
                List.of(),
                ids.stream()
                        .map(id -> new AdminState.OverriddenStatus(id, InstanceStatus.DRAINING, ""))
                        .toList());
        for (Namespace namespace : namespaces) {
            ids.forEach(id -> result(services().registry().register(request(id, true), in(namespace))));
            result(services().backup().restore(drained, in(namespace)));
        }

        Cluster node = cluster.node("n0").cluster;
        for (Namespace namespace : namespaces) {
            List<InstanceId> keys =
                    ids.stream().map(id -> StoreKeys.key(namespace, id)).toList();
            assertThat(result(node.persistentRegistrations(namespace, Optional.empty(), cluster.deadline()))
                            .copies())
                    .map(copy -> copy.id())
                    .containsExactlyInAnyOrderElementsOf(keys);
            assertThat(result(node.statusOverrides(namespace, Optional.empty(), cluster.deadline()))
                            .copies())
                    .map(copy -> copy.id())
                    .isEqualTo(keys);
        }
    }
}
