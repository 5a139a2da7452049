// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.cluster.read.LookupResult;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.sim.Seeds;
import io.tagbahn.server.sim.SwimCluster;
import io.tagbahn.server.watch.NodeLoad;
import io.tagbahn.server.watch.WatchHub;
import io.tagbahn.server.watch.WatchTarget;
import io.tagbahn.server.watch.Watcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When the nodes of a cluster restore their checkpoints, and what they mark. The default lease is 30 s. */
@org.junit.jupiter.api.Tag("extended")
class CheckpointSimulationTest {

    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration LEASE = Duration.ofSeconds(30);
    private static final Duration RECOVERY = Duration.ofSeconds(32);
    private static final Duration SAVED = Duration.ofSeconds(2);
    private static final String SERVICE = "cards";

    private SimulatedCluster cluster = new SimulatedCluster(1, 3);
    private boolean needsTokens;

    private void start(long seed, int nodes, int replicas) {
        cluster = new SimulatedCluster(seed, replicas);
        cluster.repairInterval = Duration.ofSeconds(30);
        cluster.checkpoints.enable();
        cluster.servicesNeedTokens = needsTokens;
        cluster.startAll(nodes);
    }

    private <T> T await(Function<Cluster, CompletionStage<T>> request, SimulatedNode node) {
        CompletableFuture<T> response = request.apply(node.cluster).toCompletableFuture();
        assertThat(cluster.runUntil(response::isDone, Duration.ofSeconds(3))).isTrue();
        return response.join();
    }

    private <T> T await(Function<Cluster, CompletionStage<T>> request) {
        return await(request, cluster.running().get(0));
    }

    private LeaseRef register(String id, Duration lease, String... tags) {
        Instance instance = Instance.of(new ServiceName(SERVICE), HostPort.parse("10.0.0.1:80"))
                .withId(new InstanceId(id));
        RegisterCommand command = RegisterCommand.of(new RegisterRequest(
                instance,
                Stream.of(tags).map(Tag::parse).toList(),
                Optional.of(lease),
                RegisterMode.REPLACE,
                OptionalLong.empty()));
        return new LeaseRef(
                instance.id(),
                await(node -> node.coordinator().register(command, cluster.deadline()))
                        .generation());
    }

    private void deregister(LeaseRef lease) {
        await(node -> node.coordinator().deregister(lease, cluster.deadline()));
    }

    private void renew(List<LeaseRef> leases) {
        assertThat(await(node -> node.coordinator().heartbeat(leases, cluster.deadline()))
                        .unknown())
                .isEmpty();
    }

    private void assertEverywhere(String entry, DegradedReason mark, List<LeaseRef> expected) {
        for (SimulatedNode via : cluster.running()) {
            LookupResult found = await(node -> node.find(List.of(entry), cluster.deadline()), via);
            assertThat(found.peers().get(0))
                    .as("%s via %s", entry, via.id)
                    .extracting(peer -> peer.instance().id())
                    .containsExactlyInAnyOrderElementsOf(leases(expected));
            assertThat(found.degradedReason()).as("%s via %s", entry, via.id).isEqualTo(mark);
        }
    }

    private static List<InstanceId> leases(List<LeaseRef> leases) {
        return leases.stream().map(LeaseRef::instanceId).toList();
    }

    private void killAll() {
        cluster.running().forEach(node -> cluster.kill(node.id));
    }

    private void awaitReady(int nodes) {
        assertThat(cluster.runUntil(
                        () -> cluster.running().size() == nodes && cluster.allReady(), Duration.ofSeconds(60)))
                .isTrue();
    }

    @Test
    void watchesGetTheRestoredResultAtOnceAndLaterTheEndOfItsMark() {
        start(1, 1, 1);
        LeaseRef live = register("live", HOUR);
        cluster.run(SAVED);
        killAll();
        cluster.start(0);
        awaitReady(1);
        SimulatedNode node = cluster.running().get(0);
        WatchHub hub = new WatchHub(
                node.cluster,
                node.inference,
                node.ontologies,
                NodeConfig.defaults().watches(),
                NodeLoad.IDLE,
                cluster::nowNanos,
                node::schedule);
        Function<String, CompletableFuture<WatchHub.Update>> poll = token -> hub.watch(
                new WatchTarget.Entries(List.of(SERVICE)),
                Watcher.UNKNOWN,
                Optional.of(token),
                Optional.empty(),
                HOUR,
                HOUR);

        WatchHub.Update restored = await(any -> poll.apply("from the last run"));
        assertThat(restored.answer().orElseThrow().mayBeIncomplete()).isTrue();

        CompletableFuture<WatchHub.Update> unmarked = poll.apply(restored.token());
        renew(List.of(live));
        cluster.run(RECOVERY.plusSeconds(3));
        assertThat(unmarked).isDone();
        assertThat(unmarked.join().answer().orElseThrow().degraded()).isFalse();
    }

    private List<LeaseRef> registerMany() {
        return IntStream.range(0, 12).mapToObj(i -> register("i" + i, LEASE)).toList();
    }

    private void keepRenewing(List<LeaseRef> leases, Duration time) {
        for (int seconds = 0; seconds < time.toSeconds(); seconds += 5) {
            renew(leases);
            cluster.run(Duration.ofSeconds(5));
        }
    }

    @org.junit.jupiter.api.Tag("slow")
    @ParameterizedTest
    @CsvSource({"3, true", "3, false", "5, true", "5, false"})
    void nodeThatStartsMinutesEarlyMakesNobodyDiscardACheckpoint(int nodes, boolean tokens) {
        needsTokens = tokens;
        start(1, nodes, 3);
        List<LeaseRef> live = new ArrayList<>(tokens ? registerMany() : List.of());
        LeaseRef gone = register("gone", HOUR);
        cluster.run(SAVED);
        cluster.checkpoints.freeze("n0");
        live.add(register("latest", HOUR));
        deregister(gone);
        cluster.run(SAVED);
        killAll();

        cluster.start(0);
        cluster.run(Duration.ofMinutes(3));
        IntStream.range(1, nodes).forEach(cluster::start);
        awaitReady(nodes);

        assertEverywhere(SERVICE, DegradedReason.INCOMPLETE, live);
        keepRenewing(live, RECOVERY.multipliedBy(2));
        assertEverywhere(SERVICE, DegradedReason.NONE, live);
    }

    @Test
    void nodeThatStartsAfterTheRecoveryStillContributesItsDeregistrations() {
        start(1, 3, 3);
        List<LeaseRef> live = List.of(register("live", HOUR));
        LeaseRef gone = register("gone", HOUR);
        cluster.run(SAVED);
        List.of("n0", "n1").forEach(cluster.checkpoints::freeze);
        deregister(gone);
        cluster.run(SAVED);
        killAll();
        cluster.startAll(2);
        keepRenewing(live, RECOVERY);

        cluster.start(2);
        awaitReady(3);
        cluster.run(SAVED);

        assertEverywhere(SERVICE, DegradedReason.NONE, live);
    }

    @org.junit.jupiter.api.Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void restoredLeasesWaitUntilClientsReachTheCluster(int nodes) {
        start(1, nodes, 3);
        List<LeaseRef> all = registerMany();
        cluster.run(SAVED);
        killAll();
        cluster.startAll(nodes);

        cluster.run(Duration.ofSeconds(50));
        assertEverywhere(SERVICE, DegradedReason.INCOMPLETE, all);
        List<LeaseRef> live = all.subList(0, 1);
        keepRenewing(live, Duration.ofSeconds(25));
        assertEverywhere(SERVICE, DegradedReason.INCOMPLETE, all);
        keepRenewing(live, Duration.ofSeconds(10));
        assertEverywhere(SERVICE, DegradedReason.NONE, live);
    }

    @Test
    void recoveryEndsAlthoughNoClientReturns() {
        start(1, 3, 3);
        registerMany();
        cluster.run(SAVED);
        killAll();
        cluster.startAll(3);

        cluster.run(RECOVERY.multipliedBy(3));

        assertEverywhere(SERVICE, DegradedReason.NONE, List.of());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void leasesDoNotRunOutWhileAllNodesArePaused(int nodes) {
        start(1, nodes, 3);
        List<LeaseRef> live = registerMany();
        register("crashed", LEASE);

        cluster.running().forEach(node -> node.process.pause(Duration.ofSeconds(35)));
        cluster.run(Duration.ofSeconds(50));

        keepRenewing(live, Duration.ofSeconds(20));
        assertEverywhere(SERVICE, DegradedReason.NONE, live);
    }

    @Test
    void longPauseDelaysExpiryByAtMostTwoDefaultLeases() {
        start(1, 1, 1);
        List<LeaseRef> live = registerMany();
        register("crashed", Duration.ofMinutes(5));
        Duration pause = Duration.ofMinutes(6);

        cluster.node("n0").process.pause(pause);
        cluster.run(pause.plusSeconds(1));
        keepRenewing(live, LEASE.multipliedBy(2).plusSeconds(5));

        assertEverywhere(SERVICE, DegradedReason.NONE, live);
    }

    @Test
    void recoveryDoesNotRunOutWhileTheNodeIsPaused() {
        start(1, 1, 1);
        List<LeaseRef> live = List.of(register("live", HOUR));
        cluster.run(SAVED);
        killAll();
        cluster.startAll(1);
        keepRenewing(live, Duration.ofSeconds(5));

        cluster.node("n0").process.pause(Duration.ofSeconds(35));
        cluster.run(Duration.ofSeconds(55));
        assertEverywhere(SERVICE, DegradedReason.INCOMPLETE, live);
        cluster.run(Duration.ofSeconds(10));
        assertEverywhere(SERVICE, DegradedReason.NONE, live);
    }

    /** A home renews a lease when it reads the heartbeat, and a paused home reads it late. */
    @org.junit.jupiter.api.Tag("slow")
    @Seeds(count = 6)
    void pausesOfHomesDelayAnExpiryByAtMostTheirLength(long seed) {
        start(seed, 5, 3);
        List<LeaseRef> crashed = registerMany();
        Duration pause = Duration.ofSeconds(17);

        cluster.node("n1").process.pause(pause);
        renew(crashed);
        cluster.at(
                pause.plusMillis(cluster.random.nextInt(8_000)),
                () -> cluster.node("n2").process.pause(pause));
        cluster.run(LEASE.plus(pause.multipliedBy(2)).plus(SAVED));

        assertEverywhere(SERVICE, DegradedReason.NONE, List.of());
    }

    @Test
    void nodeThatRejoinsARunningClusterRevivesNothing() {
        start(1, 3, 3);
        LeaseRef live = register("live", HOUR);
        register("expired", Duration.ofSeconds(10));
        LeaseRef gone = register("deregistered", HOUR);
        cluster.run(SAVED);
        cluster.kill("n2");
        deregister(gone);
        cluster.run(Duration.ofSeconds(15));

        cluster.start(2);
        awaitReady(3);

        assertEverywhere(SERVICE, DegradedReason.NONE, List.of(live));
    }

    @Seeds(count = 4)
    void checkpointsOfDifferentAgesAreUnitedInAnyOrder(long seed) {
        start(seed, 5, 2);
        List<LeaseRef> live = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            live.add(register("i" + i, HOUR, "old-" + i));
        }
        cluster.run(SAVED);
        List<Integer> order = new ArrayList<>(List.of(0, 1, 2, 3, 4));
        Random random = new Random(seed);
        Collections.shuffle(order, random);
        order.subList(0, 2).forEach(node -> cluster.checkpoints.freeze("n" + node));
        for (int i = 0; i < 20; i++) {
            live.set(i, register("i" + i, HOUR, "new-" + i));
            deregister(live.remove(20));
        }
        cluster.run(SAVED);
        killAll();

        Collections.shuffle(order, random);
        for (int node : order) {
            cluster.start(node);
            cluster.run(Duration.ofMillis(random.nextInt(3_000)));
        }
        awaitReady(5);

        assertEverywhere(SERVICE, DegradedReason.INCOMPLETE, live);
        for (int i = 0; i < 20; i++) {
            assertEverywhere("new-" + i, DegradedReason.INCOMPLETE, List.of(live.get(i)));
        }
        renew(live);
        // Former homes get no heartbeats, so the mark lasts until they have handed over their records.
        cluster.run(RECOVERY.multipliedBy(2));
        assertEverywhere(SERVICE, DegradedReason.NONE, live);
        for (int i = 0; i < 20; i++) {
            assertEverywhere("old-" + i, DegradedReason.NONE, List.of());
            assertEverywhere("old-" + (20 + i), DegradedReason.NONE, List.of());
        }
    }

    @Test
    void everyOwnerMarksALongLeaseUntilItsHeartbeat() {
        start(1, 5, 1);
        String[] tags = IntStream.range(0, 20).mapToObj(i -> "tag-" + i).toArray(String[]::new);
        List<LeaseRef> lease = List.of(register("slow", HOUR, tags));
        cluster.run(SAVED);
        killAll();
        cluster.startAll(5);
        LeaseRef other = register("first-client", HOUR, "other");
        cluster.run(RECOVERY);
        cluster.start(5);
        awaitReady(6);

        Stream.of(tags).forEach(tag -> assertEverywhere(tag, DegradedReason.EXPIRY_PAUSED, lease));
        assertEverywhere("other", DegradedReason.NONE, List.of(other));

        deregister(lease.get(0));
        cluster.run(SAVED);
        Stream.of(tags).forEach(tag -> assertEverywhere(tag, DegradedReason.NONE, List.of()));
    }

    @Test
    void newNodeSharesTheMarkOfARecoveringClusterAndDoesNotProlongIt() {
        start(1, 2, 1);
        killAll();
        cluster.startAll(2);
        cluster.run(Duration.ofSeconds(15));
        cluster.start(2);
        awaitReady(3);

        assertThat(cluster.running()).allMatch(node -> node.cluster.ownership().isDegraded());
        cluster.run(Duration.ofSeconds(15));
        assertThat(cluster.running()).noneMatch(node -> node.cluster.ownership().isDegraded());
    }

    @Seeds(count = 3)
    void nodeThatWasOnlyCutOffTakesItsCheckpointBack(long seed) {
        start(seed, 3, 3);
        LeaseRef live = register("live", HOUR);
        register("expired", Duration.ofSeconds(40));
        cluster.run(SAVED);
        cluster.kill("n2");
        cluster.run(Duration.ofSeconds(15));
        cluster.members.network().side(SwimCluster.address(2), 1);
        cluster.start(2);
        assertThat(cluster.runUntil(
                        () -> cluster.running().size() == 3
                                && cluster.node("n2").cluster.isReady(),
                        RECOVERY))
                .isTrue();
        assertThat(cluster.node("n2").store.instanceCount()).isEqualTo(2);

        cluster.members.network().heal();

        InstanceId expired = new InstanceId("expired");
        assertThat(cluster.runUntil(
                        () -> cluster.node("n0").store.contains(expired)
                                || cluster.node("n1").store.contains(expired),
                        Duration.ofSeconds(25)))
                .as("revived")
                .isFalse();
        awaitReady(3);
        assertEverywhere(SERVICE, DegradedReason.NONE, List.of(live));
    }

    @Test
    void nodesThatRestartWithoutANetworkUniteTheirCheckpointsOnceItIsBack() {
        start(1, 3, 3);
        List<LeaseRef> live = List.of(register("a", HOUR), register("b", HOUR));
        cluster.run(SAVED);
        killAll();
        for (int node = 0; node < 3; node++) {
            cluster.members.network().side(SwimCluster.address(node), node);
            cluster.start(node);
        }
        cluster.run(RECOVERY);

        cluster.members.network().heal();
        awaitReady(3);
        cluster.run(SAVED);

        renew(live);
        cluster.run(RECOVERY);
        assertEverywhere(SERVICE, DegradedReason.NONE, live);
    }
}
