// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Locality;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPattern;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.changes.ChangeLogs.Log;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.write.WriteCoordinator;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.sim.Seeds;
import io.tagbahn.server.watch.Delta;
import io.tagbahn.server.watch.DeltaRequest;
import io.tagbahn.server.watch.NodeLoad;
import io.tagbahn.server.watch.WatchAnswer;
import io.tagbahn.server.watch.WatchHub;
import io.tagbahn.server.watch.WatchStats;
import io.tagbahn.server.watch.WatchTarget;
import io.tagbahn.server.watch.WatchTerms;
import io.tagbahn.server.watch.Watcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulates watchers while messages are lost and repaired late. */
@org.junit.jupiter.api.Tag("extended")
class WatchSimulationTest {

    private static final Duration LONG = Duration.ofSeconds(10);
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    private static WatchHub hub(SimulatedCluster cluster, SimulatedNode at) {
        return hub(cluster, at, NodeConfig.defaults().watches());
    }

    private static WatchHub hub(SimulatedCluster cluster, SimulatedNode at, WatchTerms terms) {
        return new WatchHub(
                at.cluster, at.inference, at.ontologies, terms, NodeLoad.IDLE, cluster::nowNanos, (delay, task) -> {
                    boolean[] cancelled = new boolean[1];
                    cluster.at(delay, () -> {
                        if (!cancelled[0]) {
                            at.process.run(task);
                        }
                    });
                    return () -> cancelled[0] = true;
                });
    }

    private static RegisterRequest request(int i, String tag, Map<String, String> metadata) {
        return new RegisterRequest(
                Instance.of(new ServiceName("s" + i), HostPort.parse("10.0.0.1:80"))
                        .withId(new InstanceId("i" + i))
                        .withMetadata(metadata),
                List.of(Tag.parse(tag)),
                Optional.of(Duration.ofHours(1)),
                RegisterMode.REPLACE,
                OptionalLong.empty());
    }

    private static void register(SimulatedCluster cluster, int i, String tag) {
        cluster.node("n0")
                .cluster
                .coordinator()
                .register(RegisterCommand.of(request(i, tag, Map.of())), cluster.deadline());
        cluster.run(Duration.ofMillis(200));
    }

    private static String tag(int i) {
        return "http://example.org/#" + i;
    }

    /** Finds a tag of which the node is, or is not, the only owner. */
    private static String tagOwned(SimulatedCluster cluster, String node, boolean owned) {
        for (int i = 0; ; i++) {
            String spelling = Tag.parse(tag(i)).spelling();
            if (cluster.node("n0").cluster.view().owners(spelling).contains(node) == owned) {
                return spelling;
            }
        }
    }

    private static CompletableFuture<WatchHub.Update> watch(
            WatchHub hub, WatchTarget target, Optional<String> token, Duration wait) {
        return hub.watch(target, Watcher.UNKNOWN, token, Optional.empty(), wait, PATIENCE)
                .toCompletableFuture();
    }

    private static String first(SimulatedCluster cluster, WatchHub hub, WatchTarget target) {
        CompletableFuture<WatchHub.Update> told = watch(hub, target, Optional.empty(), LONG);
        cluster.run(Duration.ofSeconds(1));
        return done(told).token();
    }

    private static <T> T done(CompletableFuture<T> future) {
        assertThat(future).isDone();
        return future.join();
    }

    private static Throwable failure(CompletableFuture<?> future) {
        assertThat(future).isCompletedExceptionally();
        return future.<Throwable>handle((value, error) -> error).join();
    }

    private static SimulatedCluster started(int replicas, int nodes) {
        SimulatedCluster cluster = new SimulatedCluster(1, replicas);
        cluster.startAll(nodes);
        cluster.run(Duration.ofSeconds(20));
        return cluster;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void firstChangeIsDeliveredWithoutDelay(int nodes) {
        SimulatedCluster cluster = started(nodes, nodes);
        WatchHub hub = hub(cluster, cluster.node("n0"));
        WatchTarget target = new WatchTarget.Entries(List.of(Tag.parse(tag(1)).spelling()));
        CompletableFuture<WatchHub.Update> update = watch(hub, target, Optional.of(first(cluster, hub, target)), LONG);
        cluster.run(Duration.ofSeconds(1));

        cluster.node("n0")
                .cluster
                .coordinator()
                .register(RegisterCommand.of(request(1, tag(1), Map.of())), cluster.deadline());
        cluster.run(Duration.ofMillis(1));

        assertThat(done(update).answer()).isPresent();
    }

    /** Starts a catalog poll, once the feed has reported that it began. */
    private static CompletableFuture<Boolean> awaitEntries(SimulatedCluster cluster, WatchHub hub) {
        var _ = hub.awaitEntries(Log.ENTRIES, Namespace.DEFAULT, Set.of(), hub.entriesVersion(Log.ENTRIES), LONG);
        cluster.run(Duration.ofSeconds(1));
        CompletableFuture<Boolean> woken = hub.awaitEntries(
                        Log.ENTRIES, Namespace.DEFAULT, Set.of(), hub.entriesVersion(Log.ENTRIES), LONG)
                .toCompletableFuture();
        cluster.run(Duration.ofSeconds(1));
        assertThat(woken).isNotDone();
        return woken;
    }

    private static void registerUnder(SimulatedCluster cluster, String tag, String version) {
        cluster.node("n0")
                .cluster
                .coordinator()
                .register(RegisterCommand.of(request(1, tag, Map.of("version", version))), cluster.deadline());
        cluster.run(Duration.ofMillis(200));
    }

    @Test
    void catalogPollCausesNoMessagesForWritesThatKeepTheEntries() {
        SimulatedCluster cluster = started(1, 3);
        String theirs = tagOwned(cluster, "n0", false);
        register(cluster, 1, theirs);
        CompletableFuture<Boolean> woken = awaitEntries(cluster, hub(cluster, cluster.node("n0")));
        int reads = cluster.changeLogReads;

        for (int version = 0; version < 10; version++) {
            registerUnder(cluster, theirs, "v" + version);
        }

        assertThat(cluster.changeLogReads).isEqualTo(reads);
        assertThat(woken).isNotDone();
    }

    @Test
    void catalogPollEndsWhenAnotherNodeGetsAnEntry() {
        SimulatedCluster cluster = started(1, 3);
        register(cluster, 1, tagOwned(cluster, "n0", true));
        CompletableFuture<Boolean> woken = awaitEntries(cluster, hub(cluster, cluster.node("n0")));

        RegisterRequest first = request(1, tagOwned(cluster, "n0", false), Map.of());
        RegisterRequest added = new RegisterRequest(
                first.instance(), first.tags(), first.lease(), RegisterMode.ADD, OptionalLong.empty());
        cluster.node("n0").cluster.coordinator().register(RegisterCommand.of(added), cluster.deadline());
        cluster.run(Duration.ofMillis(200));

        assertThat(done(woken)).isTrue();
    }

    @Test
    void watcherOfACompleteResultIsNotSentABrieflyIncompleteOne() {
        SimulatedCluster cluster = started(1, 3);
        String mine = tagOwned(cluster, "n0", true);
        String theirs = tagOwned(cluster, "n0", false);
        register(cluster, 1, mine);
        register(cluster, 2, theirs);
        WatchTarget target = new WatchTarget.Entries(List.of(mine, theirs));
        String token = first(cluster, hub(cluster, cluster.node("n1")), target);
        WatchHub next = hub(cluster, cluster.node("n0"));
        var owner =
                cluster.node(cluster.node("n0").cluster.view().owners(theirs).get(0)).cluster;
        owner.ownership().stalled("registry-writer");
        CompletableFuture<WatchHub.Update> told = watch(next, target, Optional.of(token), LONG);
        CompletableFuture<WatchHub.Update> newcomer = watch(next, target, Optional.empty(), LONG);
        cluster.run(Duration.ofSeconds(4));
        assertThat(told).isNotDone();
        assertThat(done(newcomer).answer().orElseThrow().degraded()).isTrue();
        owner.ownership().recovered("registry-writer");
        cluster.run(LONG);
        assertThat(done(told)).isEqualTo(new WatchHub.Update(token, Optional.empty()));
    }

    @Test
    void watchFailsIfTheOwnersAreUnreachable() {
        SimulatedCluster cluster = started(1, 3);
        String theirs = tagOwned(cluster, "n0", false);
        register(cluster, 1, theirs);
        WatchTarget target = new WatchTarget.Entries(List.of(theirs));
        WatchHub hub = hub(cluster, cluster.node("n0"));
        String token = first(cluster, hub, target);
        cluster.loss = 1;
        CompletableFuture<WatchHub.Update> told = watch(hub, target, Optional.of(token), LONG);
        CompletableFuture<WatchHub.Update> newcomer =
                watch(hub(cluster, cluster.node("n0")), target, Optional.empty(), LONG);
        cluster.run(Duration.ofSeconds(6));
        assertThat(failure(newcomer)).isInstanceOf(NotReady.class);
        assertThat(told).as("perhaps it can be had in the time that is left").isNotDone();
        cluster.run(Duration.ofSeconds(6));
        assertThat(failure(told)).as("whether it is unchanged is not known").isInstanceOf(NotReady.class);
    }

    @Test
    void permanentQueryFailureReachesExistingWatchers() {
        SimulatedCluster cluster = started(1, 1);
        WatchTarget target = new WatchTarget.Semantic(MatchQuery.of(TagPattern.parse("http://example.org/#c")));
        WatchHub hub = hub(cluster, cluster.node("n0"));
        register(cluster, 0, "http://example.org/#c");
        String token = first(cluster, hub, target);
        Map<String, String> metadata = new HashMap<>();
        for (int i = 0; i < 30; i++) {
            metadata.put("k" + i, "v".repeat(1_000));
        }
        WriteCoordinator coordinator = cluster.node("n0").cluster.coordinator();
        for (int i = 1; i < 60; i++) {
            coordinator.register(RegisterCommand.of(request(i, "http://example.org/#c", metadata)), cluster.deadline());
        }
        CompletableFuture<WatchHub.Update> told = watch(hub, target, Optional.of(token), LONG);
        cluster.run(Duration.ofSeconds(2));
        assertThat(failure(told)).isInstanceOf(InvalidArgument.class);
    }

    @Test
    void changeThatReachesTheNearestOwnerLateIsNotMissed() {
        SimulatedCluster cluster = started(2, 5);
        ClusterView view = cluster.node("n0").cluster.view();
        Set<String> followed = view.listableRings().get(0).cover(Set.of()).nodes();
        int i = 0;
        List<String> owners = List.of();
        while (owners.isEmpty() || owners.contains("n0") || followed.contains(owners.get(0))) {
            owners = view.owners(Tag.parse(tag(++i)).spelling());
        }
        assertThat(followed).contains(owners.get(1));
        WatchHub hub = hub(cluster, cluster.node("n0"));
        WatchTarget target = new WatchTarget.Entries(List.of(Tag.parse(tag(i)).spelling()));
        String token = first(cluster, hub, target);
        CompletableFuture<WatchHub.Update> told = watch(hub, target, Optional.of(token), LONG);
        cluster.lateAt.put(owners.get(0), Duration.ofSeconds(2));
        cluster.node(owners.get(1))
                .cluster
                .coordinator()
                .register(RegisterCommand.of(request(1, tag(i), Map.of())), cluster.deadline());
        cluster.run(Duration.ofSeconds(5));
        assertThat(done(told).token()).isNotEqualTo(token);
    }

    /** A watch that starts after a registration must not reuse an earlier or in-flight query's result. */
    @org.junit.jupiter.api.Tag("slow")
    @ParameterizedTest(name = "another one has asked {0} ms before")
    @ValueSource(longs = {0, 1, 2, 5, 1_000})
    void newWatchSeesAPrecedingRegistration(long before) {
        SimulatedCluster cluster = started(1, 3);
        WatchHub hub = hub(cluster, cluster.node("n0"));
        for (String owned : List.of(tagOwned(cluster, "n0", true), tagOwned(cluster, "n0", false))) {
            WatchTarget target = new WatchTarget.Entries(List.of(owned));
            CompletableFuture<?> registered = new CompletableFuture<>();
            AtomicReference<CompletableFuture<WatchHub.Update>> another = new AtomicReference<>();
            cluster.at(
                    Duration.ofMillis(1_000 - before), () -> another.set(watch(hub, target, Optional.empty(), LONG)));
            cluster.at(
                    Duration.ofSeconds(1),
                    () -> cluster.node("n0")
                            .cluster
                            .coordinator()
                            .register(RegisterCommand.of(request(1, owned, Map.of())), cluster.deadline())
                            .thenAccept(written -> registered.complete(null)));
            while (!registered.isDone()) {
                cluster.run(Duration.ofMillis(1));
            }
            CompletableFuture<WatchHub.Update> told = watch(hub, target, Optional.empty(), LONG);
            cluster.run(Duration.ofSeconds(1));
            assertThat(another.get()).isCompleted();
            assertThat(((WatchAnswer.Exact) done(told).answer().orElseThrow())
                            .found()
                            .peers())
                    .singleElement()
                    .satisfies(peers -> assertThat(peers).hasSize(1));
        }
    }

    @Test
    void subscriptionBytesAreBoundedAndFreedWithoutWaiters() {
        SimulatedCluster cluster = started(1, 1);
        WatchHub hub = hub(cluster, cluster.node("n0"), new WatchTerms(1_000, 20_000, 1_000, 1_000, 100_000));
        List<CompletableFuture<WatchHub.Update>> all = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            all.add(watch(hub, new WatchTarget.Entries(List.of(tag(i))), Optional.of("mine"), Duration.ZERO));
        }
        cluster.run(Duration.ofSeconds(1));
        assertThat(all.stream().filter(CompletableFuture::isCompletedExceptionally))
                .as("20,000 bytes are enough for some, and not for all")
                .hasSizeBetween(20, 80)
                .allSatisfy(refused -> assertThat(failure(refused)).isInstanceOf(Overloaded.class));
        cluster.run(Duration.ofSeconds(20));
        WatchTarget late = new WatchTarget.Entries(List.of(tag(99)));
        assertThat(first(cluster, hub, late)).isNotEmpty();
    }

    @Test
    void pollsWithLargeQueriesAreLimitedByTheirMemoryUntilTheyEnd() {
        SimulatedCluster cluster = started(1, 1);
        WatchTarget large = new WatchTarget.Entries(
                IntStream.range(0, 500).mapToObj(i -> i + "x".repeat(1_000)).toList());
        int fitting = (int) (Runtime.getRuntime().maxMemory() / 4 / large.bytes());
        WatchHub hub = hub(cluster, cluster.node("n0"), new WatchTerms(1_000, 1 << 24, 2 * fitting, 1_000, 100_000));
        Optional<String> token = Optional.of(first(cluster, hub, large));
        List<CompletableFuture<WatchHub.Update>> polls = IntStream.rangeClosed(0, fitting)
                .mapToObj(i -> watch(hub, large, token, Duration.ofSeconds(5)))
                .toList();
        cluster.run(Duration.ofSeconds(1));
        assertThat(polls.stream().filter(CompletableFuture::isDone))
                .hasSizeBetween(1, 2 + fitting / 100)
                .allSatisfy(refused -> assertThat(failure(refused)).isInstanceOf(Overloaded.class));

        cluster.run(Duration.ofSeconds(10));
        assertThat(first(cluster, hub, large)).isEqualTo(token.get());
    }

    @Test
    void resultTooLargeToCacheIsStillDelivered() {
        SimulatedCluster cluster = started(1, 1);
        WatchHub hub = hub(cluster, cluster.node("n0"), new WatchTerms(1_000, 2_000, 1_000, 1_000, 100_000));
        WatchTarget target = new WatchTarget.Entries(List.of(Tag.parse(tag(1)).spelling()));
        String nobody = first(cluster, hub, target);
        cluster.node("n0")
                .cluster
                .coordinator()
                .register(RegisterCommand.of(request(1, tag(1), Map.of("k", "v".repeat(10_000)))), cluster.deadline());
        String somebody = first(cluster, hub, target);
        assertThat(somebody).isNotEqualTo(nobody);
        assertThat(first(cluster, hub, target)).isEqualTo(somebody);
        CompletableFuture<WatchHub.Update> told = watch(hub, target, Optional.of(somebody), LONG);
        cluster.node("n0")
                .cluster
                .coordinator()
                .register(RegisterCommand.of(request(1, tag(1), Map.of())), cluster.deadline());
        cluster.run(Duration.ofSeconds(1));
        assertThat(done(told).token()).isNotIn(nobody, somebody);
    }

    private static WatchHub.Update pollForDelta(
            SimulatedCluster cluster, WatchHub hub, Optional<String> token, Optional<Locality> near) {
        WatchTarget target = new WatchTarget.Semantic(MatchQuery.of(TagPattern.parse(tag(1))));
        return pollForDelta(cluster, hub, target, token, near);
    }

    private static WatchHub.Update pollForDelta(
            SimulatedCluster cluster,
            WatchHub hub,
            WatchTarget target,
            Optional<String> token,
            Optional<Locality> near) {
        CompletableFuture<WatchHub.Update> update =
                hub.watch(target, Watcher.UNKNOWN, token, Optional.of(new DeltaRequest(near)), Duration.ZERO, PATIENCE);
        cluster.run(Duration.ofMillis(200));
        return done(update);
    }

    /** Registers instances one by one, and returns the token that follows each. */
    private static List<Optional<String>> tokens(SimulatedCluster cluster, WatchHub hub, int instances) {
        List<Optional<String>> tokens = new ArrayList<>();
        for (int i = 0; i < instances; i++) {
            register(cluster, i, tag(1));
            tokens.add(Optional.of(pollForDelta(cluster, hub, Optional.empty(), Optional.empty())
                    .token()));
        }
        return tokens;
    }

    @Test
    void deltaNeedsOneOfTheLast32ResultsInTheSameOrderAndIsComputedOnce() {
        SimulatedCluster cluster = started(1, 1);
        WatchHub hub = hub(cluster, cluster.node("n0"));
        List<Optional<String>> tokens = tokens(cluster, hub, 33);
        assertThat(pollForDelta(cluster, hub, tokens.get(0), Optional.empty()).change())
                .isEmpty();
        WatchHub.Change change = pollForDelta(cluster, hub, tokens.get(1), Optional.empty())
                .change()
                .orElseThrow();
        assertThat(change.delta().baseRows()).isEqualTo(2);
        assertThat(change.delta().ranges().stream().mapToInt(Delta.Range::count).sum())
                .isEqualTo(33);
        assertThat(pollForDelta(cluster, hub, tokens.get(31), Optional.empty())
                        .change()
                        .orElseThrow())
                .isSameAs(pollForDelta(cluster, hub, tokens.get(31), Optional.empty())
                        .change()
                        .orElseThrow());
        assertThat(pollForDelta(cluster, hub, tokens.get(31), Optional.of(Locality.UNKNOWN))
                        .change())
                .isEmpty();
    }

    @Test
    void earlierResultsStayWithinTheMemoryLimitAndGoWithTheirQuery() {
        SimulatedCluster cluster = started(1, 1);
        WatchHub hub = hub(cluster, cluster.node("n0"), new WatchTerms(1_000, 10_000, 1_000, 1_000, 100_000));
        List<Optional<String>> tokens = tokens(cluster, hub, 12);
        assertThat(pollForDelta(cluster, hub, tokens.get(10), Optional.empty()).change())
                .isPresent();
        assertThat(pollForDelta(cluster, hub, tokens.get(5), Optional.empty()).change())
                .isEmpty();
        assertThat(bytes(cluster, hub)).isLessThanOrEqualTo(10_000);
        cluster.run(Duration.ofSeconds(20));
        assertThat(bytes(cluster, hub)).isZero();
    }

    @Test
    void busyQueryDoesNotEvictTheOnlyBaseOfAQuietOne() {
        SimulatedCluster cluster = started(1, 1);
        WatchHub hub = hub(cluster, cluster.node("n0"), new WatchTerms(1_000, 20_000, 1_000, 1_000, 100_000));
        WatchTarget quiet = new WatchTarget.Entries(List.of(Tag.parse(tag(2)).spelling()));
        register(cluster, 100, tag(2));
        WatchHub.Update base = pollForDelta(cluster, hub, quiet, Optional.empty(), Optional.empty());

        tokens(cluster, hub, 20);
        register(cluster, 101, tag(2));

        WatchHub.Update next = pollForDelta(cluster, hub, quiet, Optional.of(base.token()), Optional.empty());
        assertThat(next.change()).isPresent();
        assertThat(bytes(cluster, hub)).isLessThanOrEqualTo(20_000);
    }

    @Test
    void deltaSaysWhetherTheNewResultIsDegraded() {
        SimulatedCluster cluster = started(1, 3);
        List<String> tags = List.of(tagOwned(cluster, "n0", true), tagOwned(cluster, "n0", false));
        register(cluster, 1, tags.get(0));
        register(cluster, 2, tags.get(1));
        WatchTarget target = new WatchTarget.Entries(tags);
        WatchHub hub = hub(cluster, cluster.node("n0"));
        WatchHub.Update update = pollForDelta(cluster, hub, target, Optional.empty(), Optional.empty());
        Optional<DeltaRequest> delta = Optional.of(new DeltaRequest(Optional.empty()));
        Duration wait = Duration.ofMinutes(1);

        for (boolean isCutOff : List.of(true, false)) {
            cluster.loss = isCutOff ? 1 : 0;
            cluster.run(Duration.ofSeconds(isCutOff ? 0 : 6)); // the mark outlasts the cut
            var poll = hub.watch(target, Watcher.UNKNOWN, Optional.of(update.token()), delta, wait, wait);
            while (!poll.isDone()) {
                cluster.run(Duration.ofSeconds(1));
            }
            update = done(poll);
            WatchHub.Change change = update.change().orElseThrow();
            assertThat(change.rows().degraded()).isEqualTo(isCutOff);
            assertThat(change.delta().removed()).isEqualTo(isCutOff ? List.of("i2") : List.of());
        }
    }

    @ParameterizedTest(name = "{0} instances")
    @ValueSource(ints = {2, 200})
    void deltaIsComputedOnceForEachHostUntilTheCacheIsFull(int instances) {
        SimulatedCluster cluster = started(1, 1);
        WatchHub hub = hub(cluster, cluster.node("n0"));
        IntStream.range(0, instances).forEach(i -> register(cluster, i, tag(1)));
        List<Supplier<WatchHub.Update>> hosts = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            var near = Optional.of(new Locality(Optional.of("host-" + i), Optional.empty(), Optional.empty()));
            String token = pollForDelta(cluster, hub, Optional.empty(), near).token();
            hosts.add(() -> pollForDelta(cluster, hub, Optional.of(token), near));
        }
        register(cluster, instances, tag(1));

        Set<WatchHub.Change> computed = Collections.newSetFromMap(new IdentityHashMap<>());
        for (int round = 0; round < 2; round++) {
            hosts.forEach(host -> computed.add(host.get().change().orElseThrow()));
        }

        if (instances == 200) {
            assertThat(computed.size()).isEqualTo(100);
        } else {
            assertThat(computed.size()).as("a small result has a small cache").isBetween(150, 184);
        }
    }

    private static long bytes(SimulatedCluster cluster, WatchHub hub) {
        CompletableFuture<WatchStats> stats = hub.stats().toCompletableFuture();
        cluster.run(Duration.ofMillis(1));
        return done(stats).bytes();
    }

    @Test
    void readerFromAnotherNodeGetsADeltaOfTheNextChange() {
        SimulatedCluster cluster = started(2, 2);
        Optional<String> token =
                tokens(cluster, hub(cluster, cluster.node("n0")), 3).get(2);
        WatchHub other = hub(cluster, cluster.node("n1"));
        assertThat(pollForDelta(cluster, other, token, Optional.empty()).answer())
                .isEmpty();
        register(cluster, 3, tag(1));
        assertThat(pollForDelta(cluster, other, token, Optional.empty()).change())
                .isPresent();
    }

    @Test
    void watchStartedDuringShutdownIsRejected() {
        SimulatedCluster cluster = started(1, 1);
        WatchHub hub = hub(cluster, cluster.node("n0"));
        WatchTarget target = new WatchTarget.Entries(List.of(tag(1)));
        CompletableFuture<WatchHub.Update> before = watch(hub, target, Optional.empty(), LONG);
        CompletableFuture<Boolean> entries = hub.awaitEntries(
                        Log.ENTRIES, Namespace.DEFAULT, Set.of(), hub.entriesVersion(Log.ENTRIES), LONG)
                .toCompletableFuture();
        Thread.currentThread().interrupt(); // only this thread advances virtual time, so it must not block
        hub.close();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(failure(watch(hub, target, Optional.empty(), LONG))).isInstanceOf(NotReady.class);
        cluster.run(Duration.ofMillis(10));
        assertThat(Futures.cause(failure(before))).isInstanceOf(NotReady.class);
        assertThat(failure(entries)).isInstanceOf(NotReady.class);
    }

    /** Polls one node continuously. */
    private static final class Reader {
        private final WatchHub hub;
        private final WatchTarget target;
        private Optional<String> token = Optional.empty();

        Reader(WatchHub hub, WatchTarget target) {
            this.hub = hub;
            this.target = target;
        }

        void read() {
            CompletionStage<WatchHub.Update> call =
                    hub.watch(target, Watcher.UNKNOWN, token, Optional.empty(), LONG, PATIENCE);
            call.whenComplete((told, error) -> {
                if (error == null) {
                    token = Optional.of(told.token());
                }
                read();
            });
        }
    }

    @Seeds(count = 4)
    void watchersConverge(long seed) {
        SimulatedCluster cluster = new SimulatedCluster(seed, 2);
        cluster.startAll(4);
        cluster.run(Duration.ofSeconds(20));
        WatchHub hub = hub(cluster, cluster.node("n0"));
        Map<Integer, Reader> readers = new HashMap<>();
        for (int i = 0; i < 30; i++) {
            readers.put(
                    i,
                    new Reader(
                            hub,
                            new WatchTarget.Entries(List.of(Tag.parse(tag(i)).spelling()))));
        }
        readers.values().forEach(Reader::read);
        cluster.run(Duration.ofSeconds(1));
        cluster.loss = 0.2;
        Map<Integer, Long> generations = new HashMap<>();
        for (int step = 0; step < 100; step++) {
            int i = cluster.random.nextInt(30);
            WriteCoordinator coordinator = cluster.node("n1").cluster.coordinator();
            Long generation = generations.remove(i);
            if (generation == null) {
                coordinator
                        .register(RegisterCommand.of(request(i, tag(i), Map.of())), cluster.deadline())
                        .thenAccept(written -> generations.put(i, written.generation()));
            } else {
                coordinator.deregister(new LeaseRef(new InstanceId("i" + i), generation), cluster.deadline());
            }
            cluster.run(Duration.ofMillis(100));
        }
        cluster.loss = 0;
        cluster.run(Duration.ofSeconds(45)); // lost messages are repaired
        readers.forEach((i, reader) -> assertThat(reader.token)
                .as("seed %d, tag %d", seed, i)
                .hasValue(first(cluster, hub(cluster, cluster.node("n0")), reader.target)));
    }

    @Test
    void watchJoiningAnInFlightQuerySeesAPrecedingRegistration() {
        SimulatedCluster cluster = started(1, 3);
        String mine = tagOwned(cluster, "n0", true);
        WatchTarget target = new WatchTarget.Entries(List.of(mine, tagOwned(cluster, "n0", false)));
        WatchHub hub = hub(cluster, cluster.node("n0"));
        CompletableFuture<WatchHub.Update> early = watch(hub, target, Optional.empty(), LONG);
        cluster.run(Duration.ofNanos(1)); // this node has answered its part, the other has not
        assertThat(early).isNotDone();

        cluster.node("n0").store.register(RegisterCommand.of(request(1, mine, Map.of())), cluster.now());
        CompletableFuture<WatchHub.Update> late = watch(hub, target, Optional.empty(), LONG);
        cluster.run(Duration.ofSeconds(1));

        assertThat(done(late).token()).isNotEqualTo(done(early).token());
    }
}
