// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.model.Host;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceCounts;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Statement;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.cluster.read.LostInstances;
import io.tagbahn.server.cluster.read.RecordList;
import io.tagbahn.server.cluster.read.ServiceCensus;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.Grouping;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.protocol.LeaseEventFilter;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.protocol.RecordFilter;
import io.tagbahn.server.protocol.ScanCursor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts and selections over a simulated cluster equal those over the list of all records. */
@Tag("extended")
final class ListingSimulationTest {

    private static final int INSTANCES = 600;
    private static final int LEASE_MILLIS = 3_600_000;
    private static final String IS_SHOP = "<urn:acme> " + Statement.RDF_TYPE.ntriples() + " <urn:Shop>";

    private final Map<String, InstanceCounts> counts = new HashMap<>();
    private final List<InstanceId> failing = new ArrayList<>();
    private final List<InstanceId> drainingOfFirstService = new ArrayList<>();

    @ParameterizedTest(name = "seed {0}, {1} nodes, crashed: {2}, in {3} beside {4}")
    @CsvSource({
        "1, 1, '', default, staging",
        "2, 5, '', staging, default staging-2",
        "6, 4, n2, default, staging",
        "5, 3, n2, default, ''"
    })
    void everyInstanceIsCountedAndSelectedOnce(
            long seed, int nodes, String crashed, Namespace namespace, String others) {
        SimulatedCluster cluster = new SimulatedCluster(seed, 2);
        cluster.frameBytesMax = 8 * 1024; // so that counts take several pages
        cluster.startAll(nodes);
        SplittableRandom random = new SplittableRandom(seed);
        Stream.of(others.split(" "))
                .filter(name -> !name.isEmpty())
                .forEach(name -> fill(cluster, new Namespace(name), random));
        fill(cluster, namespace, random);
        if (!crashed.isEmpty()) {
            cluster.kill(crashed);
        }
        Cluster coordinator = cluster.node("n0").cluster;

        ServiceCensus.Result census =
                await(cluster, coordinator.census(namespace, deadline(cluster)).countAll());

        assertThat(census.byService()).isEqualTo(counts);
        if (crashed.isEmpty()) {
            assertThat(census.degradedReason()).isEqualTo(DegradedReason.NONE);
        }
        assertThat(select(cluster, namespace, new InstanceSelector(Optional.empty(), Optional.empty(), true)))
                .containsExactlyInAnyOrderElementsOf(failing);
        assertThat(select(
                        cluster,
                        namespace,
                        new InstanceSelector(
                                Optional.of(new ServiceName("s0")), Optional.of(InstanceStatus.DRAINING), false)))
                .containsExactlyInAnyOrderElementsOf(drainingOfFirstService);
    }

    @Tag("slow")
    @ParameterizedTest(name = "{0} nodes, in {1}")
    @CsvSource({"1, default", "5, staging"})
    void homesApplyFiltersAndGroups(int nodes, Namespace namespace) {
        SimulatedCluster cluster = new SimulatedCluster(nodes, 2);
        cluster.frameBytesMax = 8 * 1024;
        cluster.startAll(nodes);
        fill(cluster, namespace, new SplittableRandom(nodes));
        Cluster coordinator = cluster.node("n0").cluster;
        ServiceCensus census = coordinator.census(namespace, deadline(cluster));
        long listedBefore = coordinator.stats().recordsListed();

        ServiceCensus.Groups byHost = await(cluster, census.count(Grouping.byHost(List.of(Host.parse("10.0.0.1")))));
        ServiceCensus.Groups elsewhere = await(cluster, census.count(Grouping.byHost(List.of(Host.parse("10.0.0.2")))));
        ServiceCensus.Groups byTags = await(cluster, census.count(Grouping.BY_TAGS));
        ServiceCensus.Groups byTerms = await(cluster, census.count(Grouping.byTerms(Stream.of("urn:Shop", "test"))));

        assertThat(byHost.byService(group -> group.host().isPresent())
                        .byService()
                        .keySet())
                .hasSizeGreaterThan(1)
                .isSubsetOf(counts.keySet());
        assertThat(elsewhere.counts()).isEmpty();
        assertThat(byTags.byService(group -> group.tags().equals(List.of(IS_SHOP, "prod")))
                        .byService())
                .isEqualTo(counts);
        assertThat(byTerms.byService(group ->
                                group.tags().isEmpty() && group.classes().equals(List.of("urn:Shop")))
                        .byService())
                .isEqualTo(counts);
        assertThat(byTerms.degradedReason()).isEqualTo(DegradedReason.NONE);

        RecordFilter.Builder filter = new RecordFilter.Builder(namespace);
        filter.addService("S0");
        List<Change.RecordCopy> records = new ArrayList<>();
        for (Optional<ScanCursor> from = Optional.of(ScanCursor.START); from.isPresent(); ) {
            RecordList page =
                    await(cluster, coordinator.select(namespace, filter.build(), from.get(), 1_000, deadline(cluster)));
            records.addAll(page.records());
            from = page.next();
        }
        int wanted = Objects.requireNonNull(counts.get("s0")).total();
        assertThat(records)
                .filteredOn(record -> record.instance().serviceName().value().equals("s0"))
                .extracting(Change::id)
                .doesNotHaveDuplicates()
                .hasSize(wanted);
        assertThat(records).hasSize(wanted);
        assertThat(byHost.counts()).hasSizeLessThan(counts.size() / 10);
        if (nodes == 1) {
            assertThat(coordinator.stats().recordsListed() - listedBefore).isEqualTo(wanted);
        }
    }

    @Test
    void keptCountsFollowTheHomesAsNodesFailAndJoin() {
        SimulatedCluster cluster = new SimulatedCluster(7, 2);
        cluster.startAll(5);
        fill(cluster, Namespace.DEFAULT, new SplittableRandom(7));
        Cluster coordinator = cluster.node("n0").cluster;

        for (Runnable change : List.<Runnable>of(() -> {}, () -> cluster.kill("n2"), () -> cluster.start(5))) {
            change.run();
            for (int second = 0; second < 20; second++) {
                ServiceCensus.Result census = await(
                        cluster,
                        coordinator.census(Namespace.DEFAULT, deadline(cluster)).countAll());
                if (second == 19 || census.degradedReason() == DegradedReason.NONE) {
                    assertThat(census.byService()).as("after %d s", second).isEqualTo(counts);
                }
                cluster.runUntil(() -> false, Duration.ofSeconds(1));
            }
        }
    }

    @Test
    void joiningHomeAloneCannotSayThatAnInstanceIsNotRegistered() {
        SimulatedCluster cluster = new SimulatedCluster(1, 3);
        cluster.startAll(5);
        IntStream.range(0, 100).forEach(i -> store(cluster, "s", Integer.toString(i), LEASE_MILLIS));
        Cluster coordinator = cluster.node("n0").cluster;
        cluster.start(5);
        assertThat(cluster.runUntil(() -> coordinator.view().isJoining("n5"), Duration.ofSeconds(10)))
                .isTrue();
        InstanceId id = IntStream.range(0, 100)
                .mapToObj(i -> new InstanceId("s" + i))
                .filter(each -> coordinator.view().homes(each).contains("n5"))
                .filter(each -> !coordinator.view().homes(each).contains("n0"))
                .findFirst()
                .orElseThrow();

        coordinator.view().homes(id).stream().filter(home -> !home.equals("n5")).forEach(cluster::kill);

        assertThatThrownBy(() -> await(cluster, coordinator.record(id, deadline(cluster))))
                .hasCauseInstanceOf(NotReady.class);
    }

    @Test
    void copyWithoutEntriesDoesNotBreakACount() {
        SimulatedCluster cluster = new SimulatedCluster(1, 1);
        cluster.startAll(1);
        SimulatedNode node = cluster.node("n0");
        Instance instance = Instance.of(new ServiceName("cards"), HostPort.parse("10.0.0.1:80"));
        node.store.apply(
                new Change.RecordCopy(instance, List.of(), 1, LEASE_MILLIS, LEASE_MILLIS, OperatorOverride.NONE, 0),
                cluster.now());

        ServiceCensus census = node.cluster.census(Namespace.DEFAULT, deadline(cluster));

        assertThat(await(cluster, census.countAll()).byService()).containsOnlyKeys("cards");
    }

    @Test
    void scansFollowAnInstanceToItsNewHostAndTags() {
        SimulatedCluster cluster = new SimulatedCluster(1, 2);
        cluster.startAll(5);
        fill(cluster, Namespace.DEFAULT, new SplittableRandom(1));
        Cluster coordinator = cluster.node("n0").cluster;
        List<Host> hosts =
                Stream.of("10.0.0.1", "10.0.0.2", "10.0.0.3").map(Host::parse).toList();
        InstanceId id = new InstanceId("moving");
        RecordFilter.Builder banks = new RecordFilter.Builder(Namespace.DEFAULT);
        banks.addClass("urn:Bank");

        // Each version changes either the host or the class.
        for (int version = 0; version < 4; version++) {
            Host host = hosts.get(1 + version / 2);
            boolean isBank = version == 1 || version == 2;
            Change record = new Change.RecordCopy(
                    Instance.of(new ServiceName("moving"), HostPort.parse(host + ":80"))
                            .withId(id),
                    List.of(isBank ? IS_SHOP.replace("Shop", "Bank") : IS_SHOP, "moving"),
                    version + 1,
                    LEASE_MILLIS,
                    LEASE_MILLIS,
                    OperatorOverride.NONE,
                    0);
            coordinator
                    .view()
                    .homes(id)
                    .forEach(home -> cluster.node(home).store.apply(record, cluster.now()));

            ServiceCensus.Groups byHost = await(
                    cluster,
                    coordinator
                            .census(Namespace.DEFAULT, deadline(cluster))
                            .count(Grouping.byHost(List.of(hosts.get(0), host))));
            RecordList found = await(
                    cluster,
                    coordinator.select(Namespace.DEFAULT, banks.build(), ScanCursor.START, 1_000, deadline(cluster)));

            assertThat(byHost.byService(group -> group.host().equals(Optional.of(host)))
                            .byService())
                    .containsOnlyKeys("moving");
            assertThat(found.records()).extracting(Change::id).isEqualTo(isBank ? List.of(id) : List.of());
        }
    }

    @Tag("slow")
    @ParameterizedTest(name = "seed {0}, {1} nodes")
    @CsvSource({"1, 5", "2, 4"})
    void everyNodeFindsTheSameLostInstances(long seed, int nodes) {
        SimulatedCluster cluster = new SimulatedCluster(seed, 2);
        cluster.frameBytesMax = 8 * 1024; // so that the events take several pages
        cluster.startAll(nodes);
        for (int i = 0; i < 40; i++) {
            store(cluster, "lost" + i, "a", 1_000 + 500 * i);
            store(cluster, "retired" + i, "a", 1_000);
            store(cluster, "retired" + i, "b", LEASE_MILLIS);
        }
        cluster.run(Duration.ofSeconds(90));
        Cluster first = cluster.node("n0").cluster;
        for (int i = 0; i < 40; i++) {
            await(
                    cluster,
                    first.coordinator()
                            .deregister(new LeaseRef(new InstanceId("retired" + i + "b"), 1), deadline(cluster)));
        }

        List<LostInstances.Lost> lost =
                await(cluster, first.lost(LeaseEventFilter.all(Namespace.DEFAULT), deadline(cluster)));

        assertThat(lost).hasSize(40).allMatch(each -> each.record().id().value().startsWith("lost"));
        assertThat(await(
                        cluster,
                        cluster.node("n1").cluster.lost(LeaseEventFilter.all(Namespace.DEFAULT), deadline(cluster))))
                .isEqualTo(lost);
    }

    private static void store(SimulatedCluster cluster, String service, String suffix, int leaseMillis) {
        InstanceId id = new InstanceId(service + suffix);
        Instance instance = Instance.of(new ServiceName(service), HostPort.parse("10.0.0.1:80"))
                .withId(id);
        Change record = new Change.RecordCopy(
                instance, List.of(service), 1, leaseMillis, leaseMillis, OperatorOverride.NONE, 0);
        cluster.node("n0")
                .cluster
                .view()
                .homes(id)
                .forEach(home -> cluster.node(home).store.apply(record, cluster.now()));
    }

    /** Stores instances, and makes them the expected ones. */
    private void fill(SimulatedCluster cluster, Namespace namespace, SplittableRandom random) {
        counts.clear();
        failing.clear();
        drainingOfFirstService.clear();
        for (int i = 0; i < INSTANCES; i++) {
            String service = "s" + (random.nextBoolean() ? 0 : random.nextInt(INSTANCES));
            InstanceId id = StoreKeys.key(namespace, new InstanceId("i" + i));
            Instance instance = Instance.of(new ServiceName(service), HostPort.parse("10.0.0.1:80"))
                    .withId(id);
            HealthVerdict verdict = HealthVerdict.NONE;
            InstanceCounts one = new InstanceCounts(1, 0, 0, 0);
            int kind = random.nextInt(6);
            switch (kind) {
                case 0 -> {
                    verdict = new HealthVerdict(true, "connection refused", 1);
                    one = new InstanceCounts(0, 1, 0, 0);
                    failing.add(id);
                }
                case 1 -> {
                    verdict = HealthVerdict.initial(true, 1);
                    one = new InstanceCounts(0, 0, 0, 1);
                }
                case 2 -> verdict = new HealthVerdict(false, "not confirmed yet", 1);
                case 3 -> {
                    instance = instance.withStatus(InstanceStatus.DRAINING);
                    one = new InstanceCounts(0, 0, 1, 0);
                    if (service.equals("s0")) {
                        drainingOfFirstService.add(id);
                    }
                }
                default -> {}
            }
            counts.merge(service, one, InstanceCounts::plus);
            Change record = new Change.RecordCopy(
                    instance.withCheck(HealthCheck.of(new HealthProbe.Tcp())),
                    StoreKeys.keys(namespace, List.of(IS_SHOP, "prod", service)),
                    1,
                    LEASE_MILLIS,
                    LEASE_MILLIS,
                    OperatorOverride.NONE,
                    0,
                    verdict);
            for (String home : cluster.node("n0").cluster.view().homes(id)) {
                SimulatedNode node = cluster.node(home);
                node.store.apply(record, cluster.now());
            }
        }
    }

    private static List<InstanceId> select(SimulatedCluster cluster, Namespace namespace, InstanceSelector selector) {
        List<InstanceId> ids = new ArrayList<>();
        for (Optional<ScanCursor> from = Optional.of(ScanCursor.START); from.isPresent(); ) {
            RecordList page = await(
                    cluster, cluster.node("n0").cluster.select(namespace, selector, from.get(), 20, deadline(cluster)));
            assertThat(page.records()).hasSizeLessThanOrEqualTo(20);
            page.records().forEach(record -> ids.add(record.id()));
            from = page.next();
        }
        return ids;
    }

    private static long deadline(SimulatedCluster cluster) {
        return cluster.nowNanos() + Duration.ofSeconds(10).toNanos();
    }

    private static <T> T await(SimulatedCluster cluster, CompletionStage<T> stage) {
        CompletableFuture<T> result = stage.toCompletableFuture();
        assertThat(cluster.runUntil(result::isDone, Duration.ofSeconds(20))).isTrue();
        return result.join();
    }
}
