// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static io.tagbahn.server.cluster.NamespaceWorkload.SHARED;
import static io.tagbahn.server.cluster.NamespaceWorkload.in;
import static io.tagbahn.server.cluster.NamespaceWorkload.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.history.History;
import io.tagbahn.history.Report;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.NamespaceStatus;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.cluster.table.TableRow;
import io.tagbahn.server.namespace.cluster.NamespaceReplicator;
import io.tagbahn.server.sim.Seeds;
import io.tagbahn.server.sim.SwimCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Namespaces in a simulated cluster, through the service layer.
 */
@Tag("extended")
final class NamespaceSimulationTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final CallContext OPERATOR = in(Namespace.DEFAULT);

    private SimulatedCluster cluster = new SimulatedCluster(1, 3);

    private void start(int nodes) {
        cluster.withServices = true;
        cluster.startAll(nodes);
        cluster.run(Duration.ofSeconds(1));
    }

    private void restart(int number) {
        String id = "n" + number;
        cluster.start(number);
        runUntil(() -> cluster.running().stream().anyMatch(node -> node.id.equals(id)) && cluster.allReady());
    }

    private void runUntil(BooleanSupplier condition) {
        assertThat(cluster.runUntil(condition, PATIENCE)).isTrue();
    }

    private SimulatedServices at(String node) {
        return cluster.node(node).services.orElseThrow();
    }

    private <T> T result(CompletionStage<T> call) {
        CompletableFuture<T> result = call.toCompletableFuture();
        runUntil(result::isDone);
        return result.join();
    }

    private void put(String node, NamespaceInfo definition) {
        result(at(node).namespaces().put(definition, OPERATOR));
    }

    private void createShared(String node) {
        put(node, new NamespaceInfo(SHARED, List.of()));
    }

    private CompletionStage<LeaseGrant> register(String node, String id, boolean persistent) {
        return at(node).registry().register(request(new InstanceId(id), persistent), in(SHARED));
    }

    private Optional<NamespaceStatus> shared(String node) {
        return result(at(node).namespaces().list(true, OPERATOR)).stream()
                .filter(status -> status.definition().name().equals(SHARED))
                .findFirst();
    }

    private boolean storesNothing() {
        return cluster.running().stream().allMatch(node -> node.store.instanceCount() == 0);
    }

    @Seeds(count = 3)
    void deletionsThatRaceWithRegistrationsCauseNoViolation(long seed) {
        cluster = new SimulatedCluster(seed, 3);
        cluster.writerDelayNanosMax = SimulatedCluster.MILLI / 4;
        int nodes = 3 + (int) (seed % 3);
        start(nodes);
        createShared("n0");
        put("n1", NamespaceWorkload.PREVIEW_DEFINITION);
        History history = new History(cluster::nowNanos);
        NamespaceWorkload workload = new NamespaceWorkload(cluster, history);

        workload.start();
        cluster.run(Duration.ofSeconds(15));
        int victim = cluster.random.nextInt(nodes);
        history.event("kill n" + victim);
        cluster.kill("n" + victim);
        cluster.run(Duration.ofSeconds(3));
        restart(victim);
        cluster.run(Duration.ofSeconds(5));

        Report report = history.check();
        assertThat(report.violations()).isEmpty();
        assertThat(report.mustHold()).isGreaterThan(100);
        assertThat(report.mustLack()).isGreaterThan(100);
        assertThat(List.of(
                        workload.forcedDeletions,
                        workload.emptyDeletions,
                        workload.refusedRegistrations,
                        workload.fallbackResults))
                .allMatch(count -> count > 0);
    }

    @Test
    void otherNodesFinishADeletionWhoseCoordinatorCrashed() {
        start(3);
        createShared("n0");
        result(register("n1", "leased", false));
        result(register("n1", "persistent", true));
        result(at("n1").registry()
                .setStatus(new InstanceId("leased"), InstanceStatus.DRAINING, Optional.empty(), in(SHARED)));
        cluster.delayNanosMax = 50 * SimulatedCluster.MILLI;

        CompletionStage<Void> deletion = at("n0").namespaces().delete(SHARED, true, OPERATOR);
        runUntil(() -> at("n1").replicator().isTerminating(SHARED));
        cluster.kill("n0");

        assertThat(deletion.toCompletableFuture()).isNotDone();
        assertThat(storesNothing()).isFalse();
        assertThatThrownBy(() -> result(register("n1", "late", false))).hasCauseInstanceOf(NotFound.class);
        assertThatThrownBy(() -> createShared("n1")).hasMessageContaining("is being deleted");
        cluster.run(Duration.ofSeconds(30));
        assertThat(shared("n2")).isEmpty();
        restart(0);
        assertThat(shared("n0")).isEmpty();
        assertThat(storesNothing()).isTrue();
        createShared("n0");
        result(register("n2", "leased", false));
        assertThat(result(at("n0").discovery().discover(NamespaceWorkload.SERVICE, in(SHARED)))
                        .peers())
                .hasSize(1);
    }

    @Test
    void anAbandonedCheckForEmptinessEndsWithTheNamespaceInUse() {
        start(3);
        createShared("n0");
        cluster.delayNanosMax = 50 * SimulatedCluster.MILLI;

        at("n0").namespaces().delete(SHARED, false, OPERATOR);
        runUntil(() -> Objects.requireNonNull(cluster.tableStores.get("n1/namespaces"))
                .load()
                .toString()
                .contains("CLOSING"));
        cluster.kill("n0");

        assertThatThrownBy(() -> result(register("n1", "a", false))).hasCauseInstanceOf(NotReady.class);
        cluster.run(Duration.ofSeconds(30));
        result(register("n1", "a", false));
    }

    @Test
    void aLeaseFromANodeThatMissedTheDeletionIsRemoved() {
        start(3);
        createShared("n0");
        cluster.members.network().side(SwimCluster.address(0), 1);
        cluster.run(Duration.ofSeconds(30));
        result(at("n1").namespaces().delete(SHARED, true, OPERATOR));
        result(register("n0", "orphan", false));

        cluster.members.network().heal();

        runUntil(this::storesNothing);
        assertThat(shared("n0")).isEmpty();
    }

    @Test
    void firstNamespaceIsCreatedWhileAMemberIsDown() {
        start(3);
        cluster.kill("n2");
        cluster.run(Duration.ofSeconds(20));

        createShared("n0");
        put("n1", NamespaceWorkload.PREVIEW_DEFINITION);
        restart(2);
        assertThat(result(at("n2").namespaces().list(false, OPERATOR))).hasSize(3);
    }

    @Test
    void aRecreatedNamespaceDoesNotInheritTheCountOfItsPredecessor() {
        start(3);
        NamespaceInfo limited = new NamespaceInfo(SHARED, List.of(), OptionalInt.of(1));
        put("n0", limited);
        result(register("n0", "old", false));
        assertThat(shared("n0").orElseThrow().instances()).hasValue(1);

        result(at("n1").namespaces().delete(SHARED, true, OPERATOR));
        put("n1", limited);

        result(register("n0", "new", false));
    }

    @Test
    void theNumberOfNamespacesIsLimited() {
        SimulatedTableStore disk = new SimulatedTableStore(() -> false);
        disk.save(IntStream.range(1, NamespaceReplicator.COUNT_MAX)
                .mapToObj(i -> new TableRow("team-" + i, 1, Optional.of("1 ACTIVE 1 - -")))
                .toList());
        cluster.tableStores.put("n0/namespaces", disk);
        start(1);
        NamespaceInfo extra = new NamespaceInfo(new Namespace("extra"), List.of());

        createShared("n0");
        assertThatThrownBy(() -> put("n0", extra)).hasMessageContaining("the limit of 5000 namespaces");
        put("n0", new NamespaceInfo(SHARED, List.of(Namespace.DEFAULT)));
        result(at("n0").namespaces().delete(SHARED, false, OPERATOR));
        put("n0", extra);
    }

    @Test
    void anExportOfSeveralPagesHasExactlyItsNamespace() {
        start(1);
        List<Namespace> namespaces = List.of(SHARED, Namespace.DEFAULT);
        List<InstanceId> ids = IntStream.range(0, 1_100)
                .mapToObj(i -> new InstanceId("db-" + i))
                .toList();
        for (Namespace namespace : namespaces) {
            put("n0", new NamespaceInfo(namespace, List.of()));
            ids.forEach(id -> result(at("n0").registry().register(request(id, true), in(namespace))));
        }

        for (Namespace namespace : namespaces) {
            List<InstanceId> exported = new ArrayList<>();
            Optional<String> cursor = Optional.empty();
            do {
                var page = result(at("n0").backup().persistentRegistrations(cursor, in(namespace)));
                assertThat(page.content()).hasSizeLessThan(ids.size());
                page.content()
                        .forEach(request -> exported.add(request.instance().id()));
                cursor = page.nextCursor();
            } while (cursor.isPresent());
            assertThat(exported).hasSameSizeAs(ids);
            assertThat(Set.copyOf(exported)).isEqualTo(Set.copyOf(ids));
        }
    }

    @Test
    void oneNodeAdmitsExactlyTheLimitAndTheOthersFollow() {
        start(5);
        put("n0", new NamespaceInfo(SHARED, List.of(), OptionalInt.of(20)));

        List<CompletableFuture<LeaseGrant>> burst = IntStream.range(0, 50)
                .mapToObj(i -> register("n1", "job-" + i, i % 5 == 0).toCompletableFuture())
                .toList();
        runUntil(() -> burst.stream().allMatch(CompletableFuture::isDone));

        List<InstanceId> admitted = burst.stream()
                .filter(call -> !call.isCompletedExceptionally())
                .map(call -> call.join().instanceId())
                .toList();
        assertThat(admitted).hasSize(20);
        assertThatThrownBy(() -> result(register("n2", "more", false))).hasMessageContaining("limit of 20 instances");
        result(register("n2", admitted.get(0).value(), false));
        result(at("n2").registry().register(request(new InstanceId("more"), false), OPERATOR));
        result(at("n2").registry().deregister(new LeaseRef(admitted.get(1), 0), in(SHARED)));
        result(register("n2", "more", false));
        assertThat(shared("n3").orElseThrow().instances()).hasValue(20);
    }
}
