// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static io.tagbahn.model.InstanceStatus.DRAINING;
import static io.tagbahn.model.InstanceStatus.UP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.cluster.write.WriteCoordinator;
import io.tagbahn.server.cluster.write.WriteResult;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.protocol.WeightChange;
import io.tagbahn.server.sim.Seeds;
import io.tagbahn.server.sim.SwimCluster;
import io.tagbahn.server.store.LeaseTerms;
import io.tagbahn.server.store.OperatorStatus;
import io.tagbahn.server.store.SelfPreservationConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The last acknowledged write holds, whatever happens to instances, nodes, disks and clocks. */
@Tag("extended")
class OverrideSimulationTest {

    private static final int NODES_MAX = 6;
    private static final int STEPS = 40;
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final List<InstanceId> IDS = List.of(new InstanceId("a"), new InstanceId("b"), new InstanceId("c"));
    private static final InstanceId ID = IDS.get(0);

    private SimulatedCluster cluster = new SimulatedCluster(0, 3);
    private final List<String> history = new ArrayList<>();
    /** The last acknowledged status of each instance, and those of later calls that failed. */
    private final Map<InstanceId, Set<InstanceStatus>> allowed = new HashMap<>();

    @Seeds(first = 0, count = 3)
    void lastAcknowledgedOverrideHoldsInEveryOrder(long seed) {
        start(seed, 4, Duration.ofDays(7));
        IDS.forEach(id -> allowed.put(id, EnumSet.of(UP)));
        for (int step = 0; step < STEPS; step++) {
            if (cluster.random.nextInt(3) == 0) {
                disturbNodes();
            } else {
                changeInstance(IDS.get(cluster.random.nextInt(IDS.size())));
            }
        }
        restartAll();
        IDS.forEach(this::registerAndCheck);
    }

    private void changeInstance(InstanceId id) {
        int choice = cluster.random.nextInt(8);
        history.add(id + ":" + choice);
        switch (choice) {
            case 0 ->
                finished(any().deregister(new LeaseRef(id, 0), cluster.deadline()))
                        .join();
            case 1 -> {
                finished(register(any(), id, SECOND, OptionalLong.empty())).join();
                cluster.run(Duration.ofSeconds(2));
            }
            case 2, 3, 4 -> registerAndCheck(id);
            default -> {
                InstanceStatus status =
                        choice == 5 ? UP : List.of(InstanceStatus.values()).get(cluster.random.nextInt(3));
                CompletableFuture<Void> call = finished(any().setStatus(id, status, "", cluster.deadline()));
                Throwable error = call.handle((done, thrown) -> thrown).join();
                history.add(status + "->" + error);
                if (error == null) {
                    allowed.put(id, EnumSet.of(status));
                } else if (!(error.getCause() instanceof NotFound)) {
                    allowed.computeIfAbsent(id, _ -> EnumSet.of(UP)).add(status);
                }
            }
        }
    }

    private void disturbNodes() {
        int number = cluster.random.nextInt(NODES_MAX);
        String node = SwimCluster.id(number);
        int choice = cluster.random.nextInt(8);
        history.add(node + ":" + choice);
        if (choice == 0) {
            restartAll();
        } else if (choice == 1) {
            cluster.clockSkews.put(node, Duration.ofDays(cluster.random.nextInt(-30, 31)));
        } else if (choice == 2) {
            cluster.fullDisks.clear();
            cluster.fullDisks.add(node);
        } else if (!cluster.nodes.containsKey(node)) {
            if (choice == 3) {
                cluster.disks.remove(node);
            }
            cluster.start(number);
            settle(cluster.running().size() + 1);
        } else if (cluster.running().size() > 2) {
            int left = cluster.running().size() - 1;
            if (choice % 2 == 0) {
                cluster.crash(node);
            } else {
                cluster.leave(node);
            }
            settle(left);
        }
    }

    /** Crashes all nodes at once, and starts them together with those that were down. */
    private void restartAll() {
        List.copyOf(cluster.nodes.keySet()).forEach(cluster::crash);
        cluster.run(Duration.ofSeconds(3));
        cluster.startAll(NODES_MAX);
    }

    private void registerAndCheck(InstanceId id) {
        finished(register(any(), id, HOUR, OptionalLong.empty())).join();
        for (SimulatedNode node : cluster.running()) {
            String description = cluster.members.seedText() + ": " + id + " on " + node.id + " after " + history;
            assertThat(statusOn(node, id)).as(description).isIn(allowed.get(id));
            node.store.snapshot(id, cluster.now()).ifPresent(stored -> {
                List<Object> returned = new ArrayList<>();
                node.store.forEachAvailable(id.value(), returned::add);
                assertThat(returned.isEmpty())
                        .as(description)
                        .isEqualTo(stored.posted().isEmpty() || statusOn(node, id) != UP);
            });
        }
    }

    @Test
    void nodesThatFailStillCountTowardsTheMajority() {
        startDrained(3, Duration.ofDays(7));
        List.of("n1", "n2").forEach(node -> cluster.faults.put(node, new RegistryFault("internal error")));
        assertThat(finished(at("n0").setStatus(ID, UP, "", cluster.deadline()))).isCompletedExceptionally();
        assertThat(statusOn(cluster.node("n0"), ID)).isEqualTo(DRAINING);

        cluster.faults.clear();
        finished(at("n0").setStatus(ID, UP, "", cluster.deadline())).join();
        assertThat(statusOn(cluster.node("n1"), ID)).isEqualTo(UP);
    }

    @Test
    void clearingOutlastsANodeThatIsAwayForAMonth() {
        startDrained(3, Duration.ofDays(7));
        cluster.crash("n2");
        settle(2);
        finished(at("n0").setStatus(ID, UP, "", cluster.deadline())).join();

        cluster.run(Duration.ofSeconds(10));
        List.of("n0", "n1", "n2").forEach(node -> cluster.clockSkews.put(node, Duration.ofDays(30)));
        restartAll();

        assertThat(cluster.running()).allMatch(node -> statusOn(node, ID) == UP);
    }

    @Test
    void fullDisksFailTheCallAndAreRetried() {
        startDrained(3, Duration.ofDays(7));
        cluster.fullDisks.addAll(List.of("n1", "n2"));

        assertThatThrownBy(finished(at("n0").setStatus(ID, UP, "", cluster.deadline()))::join)
                .hasCauseInstanceOf(NotReady.class)
                .hasMessageContainingAll("1 of 3", "n1, n2");

        cluster.fullDisks.clear();
        cluster.run(Duration.ofSeconds(2));
        assertThat(cluster.disks.values())
                .hasSize(3)
                .allMatch(disk -> disk.stream().allMatch(OperatorStatus::isCleared));
    }

    @Test
    void minorityRefusesAndCatchesUp() {
        startDrained(3, Duration.ofDays(7));
        cluster.members.network().side(SwimCluster.address(2), 1);
        cluster.run(Duration.ofSeconds(30));

        finished(at("n0").deregister(new LeaseRef(ID, 0), cluster.deadline())).join();
        finished(at("n0").setStatus(ID, UP, "", cluster.deadline())).join();
        assertThatThrownBy(finished(at("n2").setStatus(ID, DRAINING, "", cluster.deadline()))::join)
                .hasCauseInstanceOf(NotReady.class)
                .hasMessageContaining("1 of 3");

        cluster.members.network().heal();
        settle(3);
        assertThat(cluster.running()).allMatch(node -> statusOn(node, ID) == UP);
    }

    @Test
    void requestsThatWaitedDuringAPauseUndoNothing() {
        startDrained(3, Duration.ofDays(7));
        SimulatedNode paused = cluster.node("n0");
        paused.process.pause(Duration.ofSeconds(3));
        paused.process.run(() -> at("n0").setStatus(ID, InstanceStatus.OUT_OF_SERVICE, "", cluster.deadline()));
        paused.process.run(() -> at("n0").deregister(new LeaseRef(ID, 0), cluster.deadline()));

        finished(register(at("n1"), ID, HOUR, OptionalLong.empty())).join();
        finished(at("n1").setStatus(ID, UP, "", cluster.deadline())).join();
        cluster.run(Duration.ofSeconds(15));

        assertThat(cluster.running()).allMatch(node -> statusOn(node, ID) == UP && node.store.contains(ID));
    }

    @Test
    void overrideExpiresOnlyWhileItsInstanceIsAbsentAndNotByTheWallClock() {
        Duration retention = Duration.ofSeconds(16);
        startDrained(5, retention);
        cluster.run(retention.multipliedBy(2));
        finished(at("n0").deregister(new LeaseRef(ID, 0), cluster.deadline())).join();
        cluster.running().forEach(node -> cluster.clockSkews.put(node.id, Duration.ofDays(30)));

        cluster.run(retention.minus(SECOND));
        assertThat(cluster.running()).allMatch(node -> statusOn(node, ID) == DRAINING);
        cluster.run(Duration.ofSeconds(4));
        assertThat(cluster.running()).allMatch(node -> statusOn(node, ID) == UP);
    }

    @Test
    void slowClockIsMeasuredAndRejectsNoGeneration() {
        cluster.clockSkews.put("n1", Duration.ofMinutes(-10));
        cluster.clockSkews.put("n2", Duration.ofDays(-400));
        start(1, 3, Duration.ofDays(7));

        for (SimulatedNode node : cluster.running()) {
            OptionalLong generation = OptionalLong.of(cluster.now().epochMillis());
            InstanceId id = new InstanceId(node.id);
            finished(register(at(node.id), id, HOUR, generation)).join();
            finished(at(node.id).deregister(new LeaseRef(id, generation.getAsLong()), cluster.deadline()))
                    .join();
        }
        assertThat(cluster.node("n0").cluster.stats().clockSkew())
                .isBetween(Duration.ofDays(400).minus(SECOND), Duration.ofDays(400));
    }

    @Test
    void nodeWithAFarTooFastClockRegistersOnOtherHomes() {
        cluster.clockSkews.put("n0", Duration.ofDays(400));
        start(1, 5, Duration.ofDays(7));

        for (int i = 0; i < 20; i++) {
            assertThat(finished(register(at("n0"), new InstanceId("i" + i), HOUR, OptionalLong.empty())))
                    .isCompleted();
        }
    }

    @Test
    void laterRegistrationWinsAcrossAPartitionDespiteSkew() {
        cluster.clockSkews.put("n0", Duration.ofMinutes(10));
        start(1, 3, Duration.ofDays(7));
        cluster.members.network().side(SwimCluster.address(0), 1);
        cluster.run(Duration.ofSeconds(30));

        WriteResult earlier =
                finished(register(at("n0"), ID, HOUR, OptionalLong.empty())).join();
        cluster.run(SECOND);
        WriteResult later =
                finished(register(at("n1"), ID, HOUR, OptionalLong.empty())).join();

        assertThat(later.generation()).isGreaterThan(earlier.generation());
    }

    @Tag("slow")
    @Seeds(first = 0, count = 3)
    void concurrentWeightAndStatusBothSurviveACrashOfAllNodes(long seed) {
        start(seed, 5, Duration.ofDays(7));
        finished(register(any(), ID, HOUR, OptionalLong.empty())).join();
        cluster.crash("n4");

        CompletionStage<Void> drained = at("n0").setStatus(ID, DRAINING, "", cluster.deadline());
        finished(setWeight("n1", OptionalInt.of(5))).join();
        finished(drained).join();
        restartAll();

        assertThat(cluster.running()).allMatch(node -> statusOn(node, ID) == DRAINING);
        finished(register(any(), ID, HOUR, OptionalLong.empty())).join();
        finished(any().setStatus(ID, UP, "", cluster.deadline())).join();
        assertThat(returnedWeights()).containsOnly(5);
    }

    @Test
    void nodeThatMissedTheClearingOfAWeightDoesNotBringItBack() {
        start(1, 3, Duration.ofDays(7));
        finished(register(any(), ID, HOUR, OptionalLong.empty())).join();
        finished(setWeight("n0", OptionalInt.of(0))).join();
        cluster.crash("n2");
        finished(setWeight("n1", OptionalInt.empty())).join();

        restartAll();
        finished(register(at("n2"), ID, HOUR, OptionalLong.empty())).join();

        assertThat(returnedWeights()).containsOnly(Instance.WEIGHT_DEFAULT);
    }

    @Tag("slow")
    @Test
    void weightExpiresOnlyOnceItsInstanceHasBeenGoneForTheRetention() {
        Duration retention = Duration.ofSeconds(32);
        start(1, 5, retention);
        finished(register(any(), ID, HOUR, OptionalLong.empty())).join();
        finished(setWeight("n0", OptionalInt.of(5))).join();
        cluster.run(retention.multipliedBy(2));
        assertThat(returnedWeights()).containsOnly(5);

        finished(any().deregister(new LeaseRef(ID, 0), cluster.deadline())).join();
        cluster.run(retention.multipliedBy(2));
        finished(register(any(), ID, HOUR, OptionalLong.empty())).join();

        assertThat(returnedWeights()).containsOnly(Instance.WEIGHT_DEFAULT);
    }

    private CompletionStage<Void> setWeight(String node, OptionalInt weight) {
        return at(node).setWeight(new WeightChange(ID, weight, "", ""), cluster.deadline());
    }

    /** Returns the instance's weight on each node that lists it. */
    private List<Integer> returnedWeights() {
        List<Integer> weights = new ArrayList<>();
        for (SimulatedNode node : cluster.running()) {
            node.store.forEachAvailable(
                    ID.value(), view -> weights.add(view.instance().weight()));
        }
        return weights;
    }

    private void start(long seed, int nodes, Duration retention) {
        Map<String, Duration> skews = cluster.clockSkews;
        cluster = new SimulatedCluster(
                seed,
                2,
                new LeaseTerms(HOUR, SECOND, HOUR, Duration.ofSeconds(5), retention, SelfPreservationConfig.DEFAULT));
        cluster.clockSkews.putAll(skews);
        cluster.repairInterval = HOUR; // overrides must not depend on the anti-entropy of registrations
        cluster.startAll(nodes);
    }

    private void startDrained(int nodes, Duration retention) {
        start(1, nodes, retention);
        finished(register(at("n0"), ID, HOUR, OptionalLong.empty())).join();
        finished(at("n0").setStatus(ID, DRAINING, "", cluster.deadline())).join();
    }

    private void settle(int nodes) {
        boolean settled =
                cluster.runUntil(() -> cluster.running().size() == nodes && cluster.allReady(), Duration.ofMinutes(2));
        assertThat(settled).as(cluster.members.seedText() + " after " + history).isTrue();
    }

    private InstanceStatus statusOn(SimulatedNode node, InstanceId id) {
        return node.store.overrides().newest(id).status();
    }

    private WriteCoordinator at(String node) {
        return cluster.node(node).cluster.coordinator();
    }

    private WriteCoordinator any() {
        List<SimulatedNode> running = cluster.running();
        return at(running.get(cluster.random.nextInt(running.size())).id);
    }

    private CompletionStage<WriteResult> register(
            WriteCoordinator coordinator, InstanceId id, Duration lease, OptionalLong generation) {
        Instance instance = Instance.of(new ServiceName(id.value()), HostPort.parse("10.0.0.1:80"))
                .withId(id);
        return coordinator.register(
                RegisterCommand.of(
                        new RegisterRequest(instance, List.of(), Optional.of(lease), RegisterMode.REPLACE, generation)),
                cluster.deadline());
    }

    private <T> CompletableFuture<T> finished(CompletionStage<T> call) {
        CompletableFuture<T> future = call.thenApply(value -> value).toCompletableFuture();
        assertThat(cluster.runUntil(future::isDone, Duration.ofSeconds(5))).isTrue();
        return future;
    }
}
