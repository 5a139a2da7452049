// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.cluster.read.RecordMirror;
import io.tagbahn.server.health.CheckKey;
import io.tagbahn.server.health.probe.Prober;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.CheckResult;
import io.tagbahn.server.protocol.CheckStatus;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.protocol.NamedCheck;
import io.tagbahn.server.protocol.NamedChecks;
import io.tagbahn.server.protocol.PersistentCopy;
import io.tagbahn.server.protocol.ProbeOptions;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.sim.SwimCluster;
import io.tagbahn.server.store.PersistentRegistrations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** TTL checks and the mirror of all records, through crashes and partitions. */
@Tag("extended")
final class NamedChecksSimulationTest {

    private static final int INSTANCES = 12;
    private static final Duration TTL = Duration.ofSeconds(6);
    private static final Duration DEREGISTER_AFTER = Duration.ofSeconds(10);

    private SimulatedCluster cluster = new SimulatedCluster(0, 1);
    private final Map<String, Mirror> mirrors = new HashMap<>();

    /** The instances that send reports, and the nodes that they cannot reach. */
    private final Set<InstanceId> alive = new LinkedHashSet<>();

    private final Set<String> unreachable = new HashSet<>();
    private final List<String> violations = new ArrayList<>();

    /** A node's copy. It notes whenever a live instance turns critical or disappears. */
    private final class Mirror {
        private final Map<InstanceId, Change.RecordCopy> records = new HashMap<>();
        private final RecordMirror source;
        /** While the mirror's thread is paused, the tasks that have become due. */
        private Optional<List<Runnable>> overdue = Optional.empty();

        Mirror(SimulatedNode node) {
            source = node.cluster.mirror((delay, task) -> node.schedule(delay, () -> run(task)), (updated, removed) -> {
                updated.forEach(record -> records.put(record.id(), record));
                removed.forEach(records::remove);
                Stream.concat(
                                removed.stream(),
                                updated.stream()
                                        .filter(record -> record.verdict().failing())
                                        .map(Change::id))
                        .filter(alive::contains)
                        .forEach(id -> violations.add(id + " at " + node.id));
            });
            source.start();
        }

        private void run(Runnable task) {
            overdue.ifPresentOrElse(tasks -> tasks.add(task), task);
        }
    }

    private void start(long seed, int nodes) {
        cluster = new SimulatedCluster(seed, 1);
        cluster.prober = (node, instance) -> Prober.off().probe(instance);
        cluster.startAll(nodes);
        cluster.running().forEach(node -> mirrors.put(node.id, new Mirror(node)));
        NamedCheck check = new NamedCheck(
                "ttl", "", "", new NamedCheck.Ttl(TTL), CheckStatus.PASSING, Optional.of(DEREGISTER_AFTER), "");
        for (int i = 0; i < INSTANCES; i++) {
            alive.add(register(cluster.running().get(i % nodes), 1 + i, check));
        }
        report();
        cluster.run(Duration.ofSeconds(2));
    }

    private InstanceId register(SimulatedNode node, int port, NamedCheck check) {
        Instance instance = new NamedChecks(List.of(check))
                .declaredBy(Instance.of(new ServiceName("s"), HostPort.parse("10.0.0.1:" + port)));
        RegisterRequest request = new RegisterRequest(
                instance, List.of(), Optional.of(Duration.ofHours(1)), RegisterMode.REPLACE, OptionalLong.empty());
        node.cluster.coordinator().register(RegisterCommand.of(request), cluster.deadline());
        return instance.id();
    }

    /** Each live instance reports once a second, to a random node. */
    private void report() {
        List<SimulatedNode> nodes = cluster.running().stream()
                .filter(node -> !unreachable.contains(node.id))
                .toList();
        for (InstanceId id : alive) {
            nodes.get(cluster.random.nextInt(nodes.size()))
                    .health
                    .orElseThrow()
                    .route(new CheckKey(id, "ttl"), CheckStatus.PASSING, "", cluster.deadline());
        }
        cluster.at(Duration.ofSeconds(1), this::report);
    }

    private void assertEveryMirrorHas(int passing, int critical) {
        assertThat(violations).as(cluster.members.seedText()).isEmpty();
        for (SimulatedNode node : cluster.running()) {
            Mirror mirror = Objects.requireNonNull(mirrors.get(node.id));
            assertThat(mirror.source.isComplete())
                    .as(cluster.members.seedText())
                    .isTrue();
            assertThat(mirror.records.values())
                    .as(cluster.members.seedText() + " at " + node.id)
                    .hasSize(passing + critical)
                    .filteredOn(record -> record.verdict().failing())
                    .hasSize(critical);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 3", "2, 5"})
    void onlySilentInstancesExpireAndAreDeregisteredWhileANodeDies(long seed, int nodes) {
        start(seed, nodes);
        assertEveryMirrorHas(INSTANCES, 0);

        alive.removeAll(List.copyOf(alive).subList(0, 4));
        cluster.run(TTL.minusSeconds(2));
        assertEveryMirrorHas(INSTANCES, 0);
        cluster.run(Duration.ofSeconds(4));
        assertEveryMirrorHas(INSTANCES - 4, 4);

        cluster.crash(cluster.running().get(0).id);
        cluster.run(Duration.ofSeconds(15).plus(DEREGISTER_AFTER));
        assertEveryMirrorHas(INSTANCES - 4, 0);
    }

    @Test
    void aNodeThatIsCutOffExpiresNothing() {
        start(4, 3);
        SimulatedNode alone = cluster.running().get(0);
        unreachable.add(alone.id);
        cluster.members.network().side(SwimCluster.address(alone.number), 1);
        cluster.run(TTL.plus(DEREGISTER_AFTER).multipliedBy(2));
        cluster.members.network().heal();
        cluster.runUntil(cluster::allReady, Duration.ofSeconds(60));
        cluster.run(TTL);
        assertEveryMirrorHas(INSTANCES, 0);
    }

    /** The node's timers keep running, but it refuses the reports. */
    @Test
    void aTtlStartsAgainOnceTheNodeCanHearReports() {
        start(1, 1);
        alive.clear();
        cluster.node("n0").cluster.ownership().stalled("rpc");
        cluster.run(TTL.plus(DEREGISTER_AFTER).multipliedBy(2));
        cluster.node("n0").cluster.ownership().recovered("rpc");

        cluster.run(TTL.minusSeconds(1));
        assertEveryMirrorHas(INSTANCES, 0);
        cluster.run(Duration.ofSeconds(4));
        assertEveryMirrorHas(0, INSTANCES);
    }

    @Test
    void aNodeThatHasForgottenTheOthersDeregistersNothing() {
        start(6, 3);
        SimulatedNode survivor = cluster.running().get(2);
        alive.clear();
        List.of(0, 0).forEach(first -> cluster.crash(cluster.running().get(first).id));
        cluster.run(Duration.ofMinutes(11));
        survivor.lookAway("n0", true); // makes the simulated node read its member list again
        assertThat(cluster.runUntil(() -> survivor.cluster.view().memberCount() == 1, TTL))
                .isTrue();
        cluster.run(TTL.plus(DEREGISTER_AFTER).multipliedBy(2));
        assertThat(survivor.store.instanceCount()).isEqualTo(INSTANCES);
    }

    /** Earlier releases wrote every check to disk as passing, whatever its result. */
    @Test
    void aCheckWhoseResultWasNotSavedIsCriticalButHasAWholeTtlToReport() {
        NamedCheck check = new NamedCheck(
                "ttl", "", "", new NamedCheck.Ttl(TTL), CheckStatus.CRITICAL, Optional.of(DEREGISTER_AFTER), "");
        Instance instance = new NamedChecks(List.of(check))
                .declaredBy(Instance.of(new ServiceName("s"), HostPort.parse("10.0.0.1:80")));
        Change.RecordCopy saved = PersistentRegistrations.record(instance, List.of("s"), 1)
                .withVerdict(HealthVerdict.of(List.of(new CheckResult("ttl", CheckStatus.PASSING, "", 0)), 1));
        cluster.logs.put("n0", new HashMap<>(Map.of(instance.id(), PersistentCopy.of(saved))));
        cluster.prober = (node, probed) -> Prober.off().probe(probed);
        cluster.startAll(1);
        mirrors.put("n0", new Mirror(cluster.node("n0")));

        cluster.run(DEREGISTER_AFTER.plus(TTL).minusSeconds(1));
        assertEveryMirrorHas(0, 1);

        cluster.run(Duration.ofSeconds(4));
        assertEveryMirrorHas(0, 0);
    }

    @Test
    void aProbeThatHasNeverRunDeregistersNothing() {
        start(7, 3);
        NamedCheck.Kind probe = new NamedCheck.Probed(80, HealthCheck.of(new HealthProbe.Tcp()), ProbeOptions.NONE);
        register(
                cluster.running().get(0),
                100,
                new NamedCheck("tcp", "", "", probe, CheckStatus.CRITICAL, Optional.of(DEREGISTER_AFTER), ""));
        cluster.run(DEREGISTER_AFTER.multipliedBy(2));
        assertEveryMirrorHas(INSTANCES, 1);
    }

    @Test
    void aMirrorIsIncompleteAfterALongPauseUntilItHasCaughtUp() {
        start(8, 3);
        Mirror mirror = Objects.requireNonNull(mirrors.get("n0"));
        List<Runnable> overdue = new ArrayList<>();
        mirror.overdue = Optional.of(overdue);
        alive.clear();
        cluster.run(RecordMirror.STALE_MAX.plusSeconds(1));
        assertThat(mirror.source.isComplete()).isFalse();

        mirror.overdue = Optional.empty();
        for (Runnable task : overdue) {
            task.run();
            assertThat(mirror.source.isComplete()).isFalse();
        }
        cluster.run(Duration.ofSeconds(2));
        assertEveryMirrorHas(0, 0);
    }

    @Test
    void aMirrorThatCannotReadAllRecordsSaysSo() {
        start(5, 5);
        List.of(0, 0, 0).forEach(first -> cluster.crash(cluster.running().get(first).id));
        SimulatedNode survivor = cluster.running().get(0);
        Mirror fresh = new Mirror(survivor);
        CompletableFuture<Void> caughtUp = fresh.source.catchUp().toCompletableFuture();
        cluster.run(Duration.ofSeconds(6));
        assertThat(fresh.source.isComplete()).isFalse();
        assertThat(caughtUp).isCompletedExceptionally();
        assertThat(violations).as("the older mirrors drop nothing").isEmpty();
    }
}
