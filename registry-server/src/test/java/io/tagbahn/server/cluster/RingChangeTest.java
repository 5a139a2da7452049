// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.edge.dns.SimulatedDns;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.protocol.RecordFingerprint;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.store.Buckets;
import io.tagbahn.server.store.ContentHash;
import io.tagbahn.server.store.InstanceSnapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A change of the ring moves each copy once, and loses nothing. {@code -Dring.instances=N} counts the copies of more instances. */
@Tag("extended")
class RingChangeTest {

    private static final int INSTANCES = Integer.getInteger("ring.instances", 200);
    private static final int JOINER = 9;
    private static final int TAGS = 10;
    private static final int LEASE_MILLIS = 3_600_000;

    private final SimulatedCluster cluster = new SimulatedCluster(1, 3);
    private final List<Change.RecordCopy> records = new ArrayList<>();

    enum Event {
        JOIN,
        LEAVE,
        CRASH
    }

    /** What only one home of an instance has received. */
    enum Write {
        REGISTRATION,
        REPLACEMENT,
        ADDED_TAG,
        HEARTBEAT
    }

    private static Change.RecordCopy record(int number, long generation, int tags, long leftMillis) {
        Instance instance = Instance.of(new ServiceName("cards"), HostPort.parse("10.0.0.1:80"))
                .withId(new InstanceId("cards-" + number));
        Set<String> entries = new TreeSet<>(Set.of("cards"));
        IntStream.range(0, tags).forEach(tag -> entries.add("urn:shop:" + number + "-" + tag));
        return new Change.RecordCopy(
                instance, List.copyOf(entries), generation, LEASE_MILLIS, leftMillis, OperatorOverride.NONE, 0);
    }

    private void start(int nodes) {
        cluster.startAll(nodes);
        for (int i = 0; i < INSTANCES; i++) {
            Change.RecordCopy record = record(i, 1, TAGS, LEASE_MILLIS / 4);
            records.add(record);
            RecordFingerprint fingerprint = ContentHash.fingerprint(record.instance(), record.entries());
            for (SimulatedNode node : cluster.running()) {
                boolean isHome = isHome(view(), node, record);
                node.store.apply(
                        isHome ? record : record.posted(owned(view(), node, record), fingerprint), cluster.now());
            }
        }
    }

    private ClusterView view() {
        return cluster.node("n0").cluster.view();
    }

    private static boolean isHome(ClusterView view, SimulatedNode node, Change.RecordCopy record) {
        return view.pendingHomes(record.id()).contains(node.id);
    }

    private static List<String> owned(ClusterView view, SimulatedNode node, Change.RecordCopy record) {
        return record.entries().stream()
                .filter(entry -> view.pendingOwners(entry).contains(node.id))
                .toList();
    }

    private boolean gains(ClusterView before, SimulatedNode node, Change.RecordCopy record) {
        return (isHome(view(), node, record) && !isHome(before, node, record))
                || !owned(before, node, record).containsAll(owned(view(), node, record));
    }

    /** Returns the number of nodes after the event. */
    private int begin(Event event) {
        int nodes = cluster.running().size();
        switch (event) {
            case JOIN -> cluster.start(JOINER);
            case LEAVE -> cluster.leave("n1");
            case CRASH -> cluster.kill("n1");
        }
        return event == Event.JOIN ? nodes + 1 : nodes - 1;
    }

    private void awaitReady(int nodes) {
        assertThat(cluster.runUntil(
                        () -> cluster.running().size() == nodes && cluster.allReady(), Duration.ofMinutes(1)))
                .isTrue();
    }

    private int copiesSent() {
        return cluster.traffic.copiesTransferred.values().stream()
                .mapToInt(Integer::intValue)
                .sum();
    }

    private void assertHasShare(SimulatedNode node, Change.RecordCopy record) {
        Optional<InstanceSnapshot> stored = node.store.snapshot(record.id(), cluster.now());
        assertThat(stored.map(InstanceSnapshot::posted).orElse(List.of()))
                .as("%s on %s", record.id(), node.id)
                .containsAll(owned(view(), node, record));
        if (isHome(view(), node, record)) {
            assertThat(stored.map(InstanceSnapshot::entries)).contains(record.entries());
            assertThat(stored.orElseThrow().generation()).isEqualTo(record.generation());
            assertThat(stored.orElseThrow().leftMillis()).isGreaterThan(record.leftMillis() / 2);
        }
    }

    private void assertAllHaveTheirShares() {
        cluster.running().forEach(node -> records.forEach(record -> assertHasShare(node, record)));
    }

    /** Counts until anti-entropy has released the records of the former homes. */
    private void assertMovesTheMinimum(Event event) {
        ClusterView before = view();
        cluster.traffic.copiesTransferred.clear();

        awaitReady(begin(event));
        assertAllHaveTheirShares();
        cluster.run(cluster.repairInterval.multipliedBy(2));

        int minimum = 0;
        for (SimulatedNode node : cluster.running()) {
            for (Change.RecordCopy record : records) {
                // A home posts its new entries from its own record.
                minimum += gains(before, node, record) && !isHome(before, node, record) ? 1 : 0;
            }
        }
        assertThat(copiesSent()).as("copies of a %s", event).isPositive().isEqualTo(minimum);
        assertThat(cluster.running().stream()
                        .mapToInt(node -> node.store.leaseCount())
                        .sum())
                .isEqualTo(ClusterView.HOMES * INSTANCES);
    }

    @Test
    void joinAndLeaveSendEachMissingCopyOnce() {
        start(4);
        assertMovesTheMinimum(Event.JOIN);
        assertMovesTheMinimum(Event.LEAVE);
    }

    @ParameterizedTest
    @CsvSource({"JOIN,3,3", "JOIN,6,2", "LEAVE,4,3", "LEAVE,7,1", "CRASH,6,3"})
    void eachMissingCopyIsSentOnceInOtherClusters(Event event, int nodes, int replicas) {
        cluster.replicas = replicas;
        cluster.frameBytesMax = 8_000;
        start(nodes);
        assertMovesTheMinimum(event);
    }

    @Test
    void dnsFollowsTheNamesThroughAChangeOfTheRingWithoutReadingTags() {
        cluster.withServices = true;
        start(4);
        Set<String> sent = new HashSet<>();
        cluster.traffic.onEntrySent = sent::add;
        SimulatedNode node = cluster.node("n0");
        SimulatedDns dns = new SimulatedDns(node.services.orElseThrow().all(), node::schedule);

        awaitReady(begin(Event.LEAVE));
        awaitReady(begin(Event.JOIN));
        Instance wallet = Instance.of(new ServiceName("Wallet"), HostPort.parse("10.0.0.2:81"));
        RegisterRequest request =
                new RegisterRequest(wallet, List.of(), Optional.empty(), RegisterMode.REPLACE, OptionalLong.empty());
        node.cluster.coordinator().register(RegisterCommand.of(request), cluster.deadline());
        cluster.run(Duration.ofSeconds(1));

        assertThat(sent).isSubsetOf("cards", "Wallet");
        CompletionStage<Optional<List<Integer>>> ports = dns.ports("wallet.service");
        cluster.run(Duration.ofMillis(100));
        assertThat(ports).isCompletedWithValue(Optional.of(List.of(81)));
    }

    @Test
    void listingsWaitForTheirExecutor() {
        start(1);
        SimulatedNode node = cluster.node("n0");
        node.threads.stall(SimulatedThreads.Job.OTHER, Duration.ofMillis(50));

        List<CompletionStage<?>> listings = List.of(
                node.cluster.self().entries("", Optional.empty(), 1, cluster.deadline()),
                node.cluster.self().names(Optional.empty(), 1, cluster.deadline()));

        listings.forEach(listing -> assertThat(listing).isNotDone());
        cluster.run(Duration.ofMillis(100));
        listings.forEach(listing -> assertThat(listing).isCompleted());
    }

    private Change.RecordCopy writeToOneHome(int number, Function<InstanceId, String> home) {
        Change.RecordCopy record = switch (Write.values()[number % Write.values().length]) {
            case REGISTRATION -> record(INSTANCES + number, 1, TAGS, LEASE_MILLIS);
            case REPLACEMENT -> record(number, 2, TAGS, LEASE_MILLIS);
            case ADDED_TAG -> record(number, 1, TAGS + 1, LEASE_MILLIS);
            case HEARTBEAT -> record(number, 1, TAGS, LEASE_MILLIS);
        };
        cluster.node(home.apply(record.id())).store.apply(record, cluster.now());
        return record;
    }

    @ParameterizedTest
    @EnumSource(names = {"JOIN", "LEAVE"})
    void writeThatOnlyOneHomeHasReachesTheNewOwners(Event event) {
        cluster.repairInterval = Duration.ofDays(1);
        start(5);
        ClusterView before = view();
        for (int i = 0; i < INSTANCES; i++) {
            int rank = i % ClusterView.HOMES;
            records.set(i, writeToOneHome(i, id -> before.pendingHomes(id).get(rank)));
        }

        awaitReady(begin(event));

        for (SimulatedNode node : cluster.running()) {
            records.stream()
                    .filter(record -> gains(before, node, record))
                    .forEach(record -> assertHasShare(node, record));
        }
    }

    @Test
    void writeThatOnlyTheLeavingNodeHasSurvivesAlthoughNoShareGrows() {
        cluster.repairInterval = Duration.ofDays(1);
        start(3);
        for (int i = 0; i < INSTANCES; i++) {
            records.set(i, writeToOneHome(i, id -> "n1"));
        }

        awaitReady(begin(Event.LEAVE));

        assertAllHaveTheirShares();
    }

    @Test
    void writeThatOnlyAFormerHomeHasReachesTheHomes() {
        start(4);
        for (int i = 0; i < INSTANCES; i++) {
            records.set(
                    i,
                    writeToOneHome(
                            i,
                            id -> cluster.nodes.keySet().stream()
                                    .filter(node -> !view().pendingHomes(id).contains(node))
                                    .findFirst()
                                    .orElseThrow()));
        }

        cluster.run(cluster.repairInterval.multipliedBy(3));

        assertAllHaveTheirShares();
    }

    @Test
    void postingsReachTheirNewOwnersAfterACrashEvenIfNoHomeHasTheRecord() {
        cluster.repairInterval = Duration.ofDays(1);
        start(5);
        for (SimulatedNode node : cluster.running()) {
            records.forEach(record -> node.store.releaseHome(new LeaseRef(record.id(), 1), cluster.now()));
        }

        awaitReady(begin(Event.CRASH));

        for (SimulatedNode node : cluster.running()) {
            records.forEach(record -> assertThat(owned(view(), node, record)).allMatch(node.store::hasEntry));
        }
    }

    @Test
    void heartbeatsDoNotRepairWhatATransferIsAboutToCopy() {
        start(3);
        int nodes = begin(Event.JOIN);
        assertThat(cluster.runUntil(
                        () -> view().hasJoiningMembers() && cluster.running().size() == nodes, Duration.ofMinutes(1)))
                .isTrue();

        List<LeaseRef> leases =
                records.stream().map(record -> new LeaseRef(record.id(), 1)).toList();
        cluster.node("n0").cluster.coordinator().heartbeat(leases, cluster.deadline());
        awaitReady(nodes);

        assertThat(copiesSent()).isEqualTo(INSTANCES);
    }

    /** Leaves n0 with the records of a former home, and holds up the writers of the other nodes. */
    private SimulatedNode formerHomeAmongBusyNodes(long leftMillis) {
        start(4);
        SimulatedNode node = cluster.node("n0");
        IntStream.range(0, INSTANCES).forEach(i -> node.store.apply(record(i, 1, TAGS, leftMillis), cluster.now()));
        cluster.running().stream()
                .filter(other -> other != node)
                .forEach(other -> other.writer().hold());
        return node;
    }

    @Test
    void outdatedLeasesOfAReturningHomeMarkNoResult() {
        SimulatedNode node = formerHomeAmongBusyNodes(500);

        begin(Event.LEAVE);

        assertThat(cluster.runUntil(() -> !node.store.overdueNamespaces().isEmpty(), Duration.ofSeconds(2)))
                .isFalse();
    }

    @Test
    void returningHomeKeepsTheRecordsThatItWasHandingOver() {
        cluster.repairInterval = Duration.ofSeconds(1);
        SimulatedNode node = formerHomeAmongBusyNodes(LEASE_MILLIS);
        cluster.run(Duration.ofSeconds(2));

        begin(Event.LEAVE);
        assertThat(cluster.runUntil(() -> view().isLeaving("n1"), Duration.ofSeconds(2)))
                .isTrue();
        cluster.running().forEach(each -> each.writer().goOn());

        assertThat(cluster.runUntil(() -> node.store.leaseCount() < INSTANCES, Duration.ofSeconds(2)))
                .isFalse();
    }

    @Test
    void changeOfTheRingEndsAComparisonOfDigests() {
        start(4);
        SimulatedNode node = cluster.node("n0");
        node.writer().hold();
        CompletionStage<?> compared = node.cluster.self().compare("n2", 0, new long[Buckets.COUNT], cluster.deadline());

        begin(Event.LEAVE);
        assertThat(cluster.runUntil(() -> view().isLeaving("n1"), Duration.ofSeconds(2)))
                .isTrue();
        node.writer().goOn();
        cluster.run(Duration.ofMillis(100));

        assertThat(compared).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("ring has changed");
    }

    /** The joining node and the other paused node cannot confirm anything, but two homes on the current ring can. */
    @Test
    void pausedOwnerDropsExpiredInstancesWhileAnotherNodeJoins() {
        cluster.repairInterval = Duration.ofDays(1);
        start(5);
        SimulatedNode owner = cluster.node("n4");
        List<InstanceId> expired = records.stream()
                .filter(record -> !isHome(view(), owner, record))
                .map(Change.RecordCopy::id)
                .toList();
        for (SimulatedNode node : cluster.running()) {
            if (node != owner) {
                for (InstanceId id : expired) {
                    node.store.releaseHome(new LeaseRef(id, 1), cluster.now());
                    node.store.apply(new Change.Removal(id, 1, /* ended= */ true), cluster.now());
                }
            }
        }
        cluster.start(JOINER);
        assertThat(cluster.runUntil(() -> view().hasJoiningMembers(), Duration.ofMinutes(1)))
                .isTrue();
        owner.process.pause(Duration.ofMillis(1_500));
        cluster.node("n3").process.pause(Duration.ofMillis(1_500));
        cluster.run(Duration.ofSeconds(2));
        awaitReady(6);

        assertThat(expired).isNotEmpty();
        for (SimulatedNode node : cluster.running()) {
            assertThat(expired.stream()
                            .filter(id -> node.store.snapshot(id, cluster.now()).isPresent()))
                    .as("expired instances on %s", node.id)
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"JOIN,n2", "LEAVE,n2", "LEAVE,n1"})
    void sourceThatFailsInTheMiddleLosesNothing(Event event, String source) {
        cluster.repairInterval = Duration.ofDays(1);
        cluster.frameBytesMax = 4_000;
        start(5);

        int nodes = begin(event);
        assertThat(cluster.runUntil(() -> copiesSent() > INSTANCES / 3, Duration.ofMinutes(1)))
                .isTrue();
        assertThat(copiesSent()).as("the transfer is not over").isLessThan(INSTANCES);
        cluster.kill(source);
        awaitReady(source.equals("n1") ? nodes : nodes - 1);

        assertAllHaveTheirShares();
    }
}
