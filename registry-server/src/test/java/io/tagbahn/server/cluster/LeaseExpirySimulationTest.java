// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.HeartbeatResult;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.cluster.read.LookupResult;
import io.tagbahn.server.cluster.read.LostInstances;
import io.tagbahn.server.cluster.replica.LeaseEventLog;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.protocol.LeaseEventFilter;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.sim.Seeds;
import io.tagbahn.server.sim.SwimCluster;
import io.tagbahn.server.store.InstanceSnapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who may expire a lease, and what a heartbeat's response promises. Leases last 3 s. */
@Tag("extended")
class LeaseExpirySimulationTest {

    private static final Duration LEASE = Duration.ofSeconds(3);
    private static final String SERVICE = "cards";

    private SimulatedCluster cluster = new SimulatedCluster(1, 3);
    private final List<LeaseRef> leases = new ArrayList<>();
    private boolean everPreserved;

    private void start(long seed, int nodes, int instances) {
        cluster = new SimulatedCluster(seed, 3);
        cluster.repairInterval = Duration.ofHours(1); // so that former homes keep their records
        cluster.selfPreservation = NodeConfig.defaults().lease().selfPreservation();
        cluster.startAll(nodes);
        for (int i = 0; i < instances; i++) {
            LeaseRef lease = new LeaseRef(new InstanceId("i" + i), 1);
            Instance instance = Instance.of(new ServiceName(SERVICE), HostPort.parse("10.0.0.1:80"))
                    .withId(lease.instanceId());
            RegisterRequest request = new RegisterRequest(
                    instance, List.of(), Optional.of(LEASE), RegisterMode.REPLACE, OptionalLong.of(1));
            cluster.node("n0").cluster.coordinator().register(RegisterCommand.of(request), cluster.deadline());
            leases.add(lease);
        }
        cluster.run(Duration.ofMillis(100));
    }

    private void repeat(Duration interval, Runnable task) {
        task.run();
        cluster.at(interval, () -> repeat(interval, task));
    }

    private void addNodesWhileRenewing(int... numbers) {
        repeat(
                Duration.ofSeconds(1),
                () -> cluster.node("n1").cluster.coordinator().heartbeat(leases, cluster.deadline()));
        repeat(
                Duration.ofMillis(50),
                () -> everPreserved |= cluster.running().stream()
                        .anyMatch(node -> !node.store.expiryPauses().isEmpty()));
        int count = cluster.running().size() + numbers.length;
        Arrays.stream(numbers).forEach(cluster::start);
        assertThat(cluster.runUntil(
                        () -> cluster.running().size() == count && cluster.allReady(), Duration.ofSeconds(60)))
                .isTrue();
    }

    private List<SimulatedNode> homes(LeaseRef lease) {
        return cluster.node("n1").cluster.view().pendingHomes(lease.instanceId()).stream()
                .map(cluster::node)
                .toList();
    }

    private long expired() {
        return cluster.running().stream()
                .mapToLong(node -> node.cluster.context().local().expiredCount())
                .sum();
    }

    private boolean hasLapsedLease(SimulatedNode node) {
        return leases.stream()
                .flatMap(lease -> node.store.snapshot(lease.instanceId(), cluster.now()).stream())
                .anyMatch(stored -> stored.home() && stored.leftMillis() == 0);
    }

    private LookupResult lookUp(SimulatedNode node) {
        CompletableFuture<LookupResult> found =
                node.cluster.find(List.of(SERVICE), cluster.deadline()).toCompletableFuture();
        assertThat(cluster.runUntil(found::isDone, Duration.ofSeconds(3))).isTrue();
        return found.join();
    }

    @Seeds(count = 4)
    void formerHomeThatStuttersExpiresNoRenewedLease(long seed) {
        start(seed, 3, 96);
        addNodesWhileRenewing(3);

        SimulatedNode stuttering = cluster.node("n0");
        for (int i = 0; i < 5; i++) {
            assertThat(cluster.runUntil(() -> hasLapsedLease(stuttering), LEASE.multipliedBy(2)))
                    .isTrue();
            // As in a real node, the next tick runs before the writes that waited.
            stuttering.writer().hold();
            cluster.run(Duration.ofMillis(100));
            stuttering.process.pause(Duration.ofMillis(500));
            cluster.run(Duration.ofMillis(510));
            stuttering.writer().goOn();
            cluster.run(Duration.ofSeconds(1));
            assertThat(expired()).isZero();
        }
        cluster.run(Duration.ofSeconds(2));

        assertThat(expired()).isZero();
        assertThat(lookUp(cluster.node("n1")).peers().get(0)).hasSize(96);
    }

    @Test
    void recordsOfAFormerHomeStartNoSelfPreservation() {
        start(1, 3, 96);
        addNodesWhileRenewing(3, 4, 5);

        cluster.run(Duration.ofSeconds(20));

        assertThat(everPreserved).isFalse();
        assertThat(expired()).isZero();
    }

    @Test
    void formerHomeDiscardsARecordThatItsHomesHaveExpired() {
        start(1, 3, 24);
        addNodesWhileRenewing(3, 4, 5);
        cluster.run(Duration.ofSeconds(5));

        leases.clear();
        cluster.run(LEASE.plusSeconds(3));

        assertThat(cluster.running()).allMatch(node -> node.store.instanceCount() == 0);
    }

    /** The home is in time for gossip, and only its store is slow. */
    @ParameterizedTest
    @ValueSource(ints = {100, 600, 5_000})
    void leaseOutlastsALateResponseOfTheOnlyHomeThatGotItsHeartbeat(int lateMillis) {
        start(1, 3, 1);
        SimulatedNode renewed = homes(leases.get(0)).get(0);
        cluster.run(LEASE.minusMillis(200));
        renewed.cluster.self().renew(leases, cluster.deadline());

        renewed.writer().hold();
        repeat(Duration.ofSeconds(1), () -> renewed.store.heartbeat(leases, cluster.now()));
        cluster.run(Duration.ofMillis(200 + lateMillis));
        renewed.writer().goOn();
        cluster.run(Duration.ofSeconds(2));

        assertThat(expired()).isZero();
        for (SimulatedNode node : cluster.running()) {
            assertThat(lookUp(node).peers().get(0)).hasSize(1);
            assertThat(lookUp(node).degraded()).isFalse();
        }
    }

    /** The fourth node relays gossip, so the home is never declared dead. */
    @Test
    void leaseOutlastsAStalledLinkToTheOnlyHomeThatGetsItsHeartbeats() {
        start(1, 4, 1);
        List<SimulatedNode> homes = homes(leases.get(0));
        SimulatedNode renewed = homes.get(0);
        repeat(Duration.ofSeconds(1), () -> renewed.store.heartbeat(leases, cluster.now()));
        for (SimulatedNode other : homes.subList(1, 3)) {
            cluster.members.network().cut(SwimCluster.address(renewed.number), SwimCluster.address(other.number));
        }

        cluster.run(LEASE.multipliedBy(3));

        assertThat(expired()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void clientOfAWithdrawnHomeGetsOneLeaseToMove(boolean moves) {
        start(1, 4, 1);
        List<SimulatedNode> homes = homes(leases.get(0));
        SimulatedNode faulty = homes.get(0);
        SimulatedNode healthy = homes.get(1);
        for (SimulatedNode other : homes.subList(1, 3)) {
            cluster.members.network().cut(SwimCluster.address(faulty.number), SwimCluster.address(other.number));
        }
        for (int step = 0; !healthy.cluster.view().isDead(faulty.cluster.view().self()); step++) {
            assertThat(step).as("steps until the node withdraws").isLessThan(100);
            faulty.store.heartbeat(leases, cluster.now());
            cluster.run(Duration.ofMillis(200));
        }

        cluster.run(LEASE.minusSeconds(1));
        assertThat(expired()).isZero();
        if (moves) {
            repeat(Duration.ofSeconds(1), () -> healthy.cluster.coordinator().heartbeat(leases, cluster.deadline()));
        }
        cluster.run(LEASE.multipliedBy(2));

        assertThat(healthy.store.instanceCount()).isEqualTo(moves ? 1 : 0);
    }

    @Test
    void leaseExpiresOnAllNodesAsSoonAsEveryHomeHasSeenItLapse() {
        start(1, 5, 1);

        cluster.run(LEASE.minusMillis(200));
        assertThat(expired()).isZero();
        cluster.run(Duration.ofMillis(400));

        assertThat(cluster.running()).allMatch(node -> node.store.instanceCount() == 0);
    }

    @Test
    void lapsedLeaseMarksResultsUntilItsSilentHomeIsDeclaredDead() {
        start(1, 3, 1);
        cluster.run(LEASE.minusMillis(300));
        cluster.crash("n0");

        cluster.run(Duration.ofSeconds(1));
        assertThat(lookUp(cluster.node("n1")).degradedReason()).isEqualTo(DegradedReason.EXPIRY_PAUSED);

        cluster.run(Duration.ofSeconds(15));
        assertThat(lookUp(cluster.node("n1")).degraded()).isFalse();
        assertThat(cluster.running()).allMatch(node -> node.store.instanceCount() == 0);
    }

    @Test
    void expiryOnAHomeThatMissedTheDeregistrationLosesNoService() {
        start(1, 3, 1);
        InstanceSnapshot record = cluster.node("n0")
                .store
                .snapshot(leases.get(0).instanceId(), cluster.now())
                .orElseThrow();
        cluster.node("n0").cluster.coordinator().deregister(leases.get(0), cluster.deadline());
        cluster.run(LEASE);
        LeaseEventLog missed = cluster.node("n2").cluster.context().local().leaseEvents();

        missed.expired(record, cluster.now().epochMillis());

        CompletableFuture<List<LostInstances.Lost>> lost = cluster.node("n1")
                .cluster
                .lost(LeaseEventFilter.all(Namespace.DEFAULT), cluster.deadline())
                .toCompletableFuture();
        cluster.run(Duration.ofSeconds(1));
        assertThat(lost).isCompletedWithValue(List.of());
    }

    @Test
    void batchOfHeartbeatsFailsIfAllHomesOfOneLeaseAreSilent() {
        start(1, 5, 20);
        List<SimulatedNode> silent = homes(leases.get(0));
        SimulatedNode coordinator = cluster.running().stream()
                .filter(node -> !silent.contains(node))
                .findFirst()
                .orElseThrow();
        LeaseRef reachable = leases.stream()
                .filter(lease -> homes(lease).contains(coordinator))
                .findFirst()
                .orElseThrow();
        silent.forEach(node -> node.writer().hold());

        CompletableFuture<HeartbeatResult> response = coordinator
                .cluster
                .coordinator()
                .heartbeat(List.of(reachable, leases.get(0)), cluster.deadline())
                .toCompletableFuture();
        cluster.run(Duration.ofSeconds(1));

        assertThat(response).isDone();
        assertThatThrownBy(response::join).hasCauseInstanceOf(NotReady.class).hasMessageContaining("1 of 2 leases");
        assertThat(coordinator
                        .store
                        .snapshot(reachable.instanceId(), cluster.now())
                        .orElseThrow()
                        .leftMillis())
                .isGreaterThan(1_950);
    }
}
