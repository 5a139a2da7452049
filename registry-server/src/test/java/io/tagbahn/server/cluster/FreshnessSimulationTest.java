// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static io.tagbahn.server.cluster.SimulatedShop.BLUE;
import static io.tagbahn.server.cluster.SimulatedShop.GREEN;
import static io.tagbahn.server.cluster.SimulatedShop.PREVIEW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.NewToken;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.cluster.ReadPath.Answer;
import io.tagbahn.server.cluster.ownership.CatchUpTracker;
import io.tagbahn.server.edge.http.WebResponse;
import io.tagbahn.server.sim.Seeds;
import io.tagbahn.server.sim.SwimCluster;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What every read path answers after pauses, restarts and revocations, and during partitions.
 */
@org.junit.jupiter.api.Tag("extended")
final class FreshnessSimulationTest {
    private static final List<ReadPath> ALL = List.of(ReadPath.values());
    private static final List<ReadPath> WITH_TOKEN =
            ALL.stream().filter(path -> path != ReadPath.CONSUL_DNS).toList();
    private static final List<ReadPath> POLLS =
            ALL.stream().filter(ReadPath::waits).toList();
    private static final Duration UNTIL_DEAD = Duration.ofSeconds(8);
    private static final Duration MOMENT = Duration.ofMillis(50);

    /** The node still holds its result for the first list, because the owner that would report the change is paused. */
    @Test
    void watchGetsNoOldResultOfAnotherFallbackList() {
        SimulatedShop shop = new SimulatedShop(1, 5);
        shop.cluster.run(Duration.ofSeconds(10));
        List<String> owners = shop.cluster
                .node("n0")
                .cluster
                .view()
                .owners(StoreKeys.key(BLUE, Tag.parse(ReadPath.TAG).spelling()));
        String node = shop.cluster.nodes.keySet().stream()
                .filter(id -> !owners.contains(id))
                .findFirst()
                .orElseThrow();
        Set<String> followed = shop.cluster
                .node(node)
                .cluster
                .view()
                .listableRings()
                .get(0)
                .cover(Set.of())
                .nodes();
        Function<Optional<String>, Answer> poll =
                position -> shop.await(shop.read(node, ReadPath.TAG_WATCH, Optional.empty(), position));
        Answer first = poll.apply(Optional.empty());
        shop.cluster.run(Duration.ofSeconds(1));
        assertThat(poll.apply(Optional.empty()).hosts()).contains(Set.of("blue-0"));
        shop.await(shop.setFallback(node, PREVIEW, List.of(BLUE, GREEN)));
        owners.stream()
                .filter(followed::contains)
                .forEach(id -> shop.cluster.node(id).process.pause(Duration.ofSeconds(2)));
        shop.await(shop.register(node, BLUE, 1));
        Answer second = poll.apply(first.position());
        assertThat(second.hosts()).contains(Set.of("blue-0", "blue-1"));

        shop.await(shop.setFallback(node, PREVIEW, List.of(BLUE)));

        assertThat(poll.apply(second.position()).hosts()).isIn(Optional.empty(), second.hosts());
    }

    @Seeds(count = 5)
    void pausesAndPartitionsCauseNoViolation(long seed) {
        FreshnessScenario scenario = FreshnessScenario.run(seed);

        assertThat(scenario.violations)
                .withFailMessage(() -> "seed " + seed + "\n" + String.join("\n", scenario.violations) + "\nafter\n"
                        + scenario.describe())
                .isEmpty();
        assertThat(scenario.checked).containsOnlyKeys(ALL);
        assertThat(scenario.refusedRevoked).isPositive();
    }

    private static List<CompletableFuture<Answer>> read(
            SimulatedShop shop, String node, List<ReadPath> paths, Optional<NewToken> token) {
        return paths.stream()
                .map(path -> shop.read(node, path, token, Optional.empty()))
                .toList();
    }

    /** Returns a waiting long poll of each kind. */
    private static List<CompletableFuture<Answer>> park(SimulatedShop shop, String node, NewToken token) {
        shop.cluster.run(Duration.ofSeconds(6));
        List<CompletableFuture<Answer>> polls = POLLS.stream()
                .map(path -> {
                    Answer first = shop.await(shop.read(node, path, Optional.of(token), Optional.empty()));
                    return shop.read(node, path, Optional.of(token), first.position());
                })
                .toList();
        shop.cluster.run(Duration.ofMillis(500));
        assertThat(polls).noneMatch(CompletableFuture::isDone);
        return polls;
    }

    private static void assertFailed(List<CompletableFuture<Answer>> reads, Class<?>... causes) {
        assertThat(reads).allSatisfy(read -> {
            assertThat(read).isCompletedExceptionally();
            assertThatThrownBy(read::join).cause().isInstanceOfAny(causes);
        });
    }

    private static boolean isReady(SimulatedShop shop, String node) {
        return shop.at(node).services().registry().status().ready();
    }

    private static WebResponse consul(SimulatedShop shop, String path) {
        return shop.await(shop.at("n0").get("/v1/" + path, shop.operator.withNamespace(BLUE)));
    }

    @Test
    void nodeThatWasDeclaredDeadServesNoRevokedTokenAndNoRemovedFallback() {
        SimulatedShop shop = new SimulatedShop(1, 3);
        NewToken token = shop.readerToken();
        List<CompletableFuture<Answer>> polls = park(shop, "n2", token);
        shop.cluster.node("n2").process.pause(UNTIL_DEAD.plusSeconds(3));
        shop.cluster.run(UNTIL_DEAD);

        List<String> notTold = shop.await(shop.revoke("n0", token));
        shop.await(shop.setFallback("n0", PREVIEW, List.of(GREEN)));
        List<CompletableFuture<Answer>> revoked = read(shop, "n2", WITH_TOKEN, Optional.of(token));
        List<CompletableFuture<Answer>> anonymous =
                read(shop, "n2", ALL.stream().filter(ReadPath::fallsBack).toList(), Optional.empty());
        shop.cluster.run(Duration.ofSeconds(6));

        assertFailed(revoked, Unauthorized.class, NotReady.class);
        assertFailed(polls, Unauthorized.class, NotReady.class);
        assertThat(anonymous)
                .filteredOn(read -> !read.isCompletedExceptionally())
                .allSatisfy(read -> assertThat(read.join().hosts()).contains(Set.of("green-0")));
        assertThat(notTold).containsExactly("n2");
        assertThat(shop.await(shop.read("n2", ReadPath.LOOKUP, Optional.empty(), Optional.empty()))
                        .hosts())
                .contains(Set.of("green-0"));
    }

    @ParameterizedTest(name = "{0} nodes")
    @ValueSource(ints = {1, 3})
    void nodeWithAStalledThreadIsNotReadyAndAnswersNoReadUntilItRecovers(int nodes) {
        SimulatedShop shop = new SimulatedShop(1, nodes);
        Optional<NewToken> token = Optional.of(shop.readerToken());
        List<CompletableFuture<Answer>> polls = park(shop, "n0", token.get());

        shop.cluster.node("n0").cluster.ownership().stalled("registry-writer");
        List<CompletableFuture<Answer>> refused = read(shop, "n0", ALL, token);
        shop.cluster.run(ReadPath.WAIT.multipliedBy(2));

        assertThat(isReady(shop, "n0")).isFalse();
        assertFailed(refused, NotReady.class);
        assertFailed(polls, NotReady.class);

        shop.cluster.node("n0").cluster.ownership().recovered("registry-writer");
        shop.cluster.run(Duration.ofSeconds(3));
        List<CompletableFuture<Answer>> served = read(shop, "n0", WITH_TOKEN, token);
        shop.cluster.run(Duration.ofSeconds(1));

        assertThat(isReady(shop, "n0")).isTrue();
        assertThat(served).allSatisfy(read -> assertThat(read).isCompleted());
    }

    @Test
    void shortPauseFailsNoReadAndNoHeartbeat() {
        SimulatedShop shop = new SimulatedShop(1, 3);
        Optional<NewToken> token = Optional.of(shop.readerToken());
        LeaseRef lease = new LeaseRef(
                new InstanceId("blue-1"),
                shop.await(shop.register("n0", BLUE, 1)).generation());
        shop.cluster.run(Duration.ofSeconds(6));
        shop.cluster.node("n2").process.pause(Duration.ofMillis(300));
        List<CompletableFuture<Answer>> reads = read(shop, "n2", ALL, token);
        var renewed = shop.cluster.call(
                shop.cluster.node("n2"),
                deadline -> shop.at("n2")
                        .services()
                        .registry()
                        .heartbeat(List.of(lease), shop.operator.withNamespace(BLUE)));

        assertThat(shop.cluster.runUntil(() -> !isReady(shop, "n2"), Duration.ofSeconds(2)))
                .isFalse();
        assertThat(reads).allSatisfy(read -> assertThat(read).isCompleted());
        assertThat(renewed.toCompletableFuture()).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3_500})
    void stallOfTwoSecondsFailsNoReadEvenIfTheOthersStallLonger(int othersMillis) {
        SimulatedShop shop = new SimulatedShop(1, 3);
        Optional<NewToken> token = Optional.of(shop.readerToken());
        shop.cluster.run(Duration.ofSeconds(6));
        shop.cluster.node("n2").process.pause(Duration.ofSeconds(2));
        List.of("n0", "n1").forEach(id -> shop.cluster.node(id).process.pause(Duration.ofMillis(othersMillis)));
        List<CompletableFuture<Answer>> reads = read(shop, "n2", ALL, token);

        assertThat(shop.cluster.runUntil(() -> !isReady(shop, "n2"), Duration.ofSeconds(10)))
                .isFalse();
        assertThat(reads).allSatisfy(read -> assertThat(read).isCompleted());
    }

    /** Every node repeats its state transfer, so for a moment none can confirm that a result is complete. */
    @Test
    void whenAllNodesResumeAtOnceAReadIsRightOrMarkedOrRetryable() {
        SimulatedShop shop = new SimulatedShop(1, 3);
        Optional<NewToken> token = Optional.of(shop.readerToken());
        shop.cluster.run(Duration.ofSeconds(6));
        List.of("n0", "n1", "n2").forEach(id -> shop.cluster.node(id).process.pause(Duration.ofSeconds(2)));
        List<CompletableFuture<Answer>> reads = read(shop, "n2", ALL, token);

        assertThat(shop.cluster.runUntil(() -> !isReady(shop, "n2"), Duration.ofSeconds(10)))
                .isFalse();
        assertThat(reads).allMatch(CompletableFuture::isDone).allSatisfy(read -> {
            if (read.isCompletedExceptionally()) {
                assertThatThrownBy(read::join)
                        .cause()
                        .isInstanceOf(NotReady.class)
                        .hasMessageContaining("only part of");
            } else {
                assertThat(read.join().hosts()).isIn(Optional.empty(), Optional.of(Set.of("blue-0")));
            }
        });
        for (ReadPath path : ALL) {
            Answer answer = shop.await(shop.read("n2", path, token, Optional.empty()));
            if (path != ReadPath.CATALOG) { // the catalog lists tags, not hosts
                assertThat(answer.hosts()).as("%s", path).contains(Set.of("blue-0"));
            }
        }
    }

    @Test
    void requestWithADeadlineIsRefusedInTimeToTryAnotherNode() {
        SimulatedShop shop = new SimulatedShop(1, 3);
        shop.cluster.node("n2").process.pause(Duration.ofSeconds(1));
        shop.cluster.members.network().side(SwimCluster.address(2), 1);
        shop.cluster.run(Duration.ofSeconds(1).plus(MOMENT));

        var members = shop.at("n2").services().registry().members(shop.operator.withDeadline(Duration.ofSeconds(1)));
        shop.cluster.run(Duration.ofMillis(500).plus(MOMENT));

        assertThat(members.toCompletableFuture()).isDone();
        assertThatThrownBy(() -> shop.await(members)).hasMessageContaining("was paused and has not caught up");
    }

    @Test
    void writeThatWaitedThroughAPauseIsRefusedEvenIfItWasHeld() {
        SimulatedShop shop = new SimulatedShop(1, 3);
        shop.cluster.node("n1").process.pause(Duration.ofSeconds(2));
        shop.cluster.node("n2").process.pause(Duration.ofMillis(300));

        assertThatThrownBy(() -> shop.await(shop.setFallback("n2", PREVIEW, List.of())))
                .hasMessageContaining("paused");
    }

    @Test
    void requestsBeyondTheLimitAreNotHeld() {
        SimulatedShop shop = new SimulatedShop(1, 3);
        shop.cluster.node("n2").process.pause(Duration.ofMillis(300));
        List<CompletableFuture<?>> calls = Stream.<CompletableFuture<?>>generate(() -> {
                    CompletableFuture<Boolean> arrived = new CompletableFuture<>();
                    shop.cluster.node("n2").process.runTimer(() -> arrived.complete(true));
                    return arrived.thenCompose(
                            any -> shop.at("n2").services().registry().members(shop.operator));
                })
                .limit(CatchUpTracker.HELD_MAX + 1)
                .toList();
        shop.cluster.run(Duration.ofSeconds(1));

        assertThat(calls)
                .allMatch(CompletableFuture::isDone)
                .filteredOn(CompletableFuture::isCompletedExceptionally)
                .containsExactly(calls.get(CatchUpTracker.HELD_MAX));
    }

    @Test
    void singleNodeServesAtOnceAfterAPause() {
        SimulatedShop shop = new SimulatedShop(1, 1);
        Optional<NewToken> token = Optional.of(shop.readerToken());
        shop.cluster.node("n0").process.pause(UNTIL_DEAD);
        List<CompletableFuture<Answer>> reads = read(shop, "n0", ALL, token);
        shop.cluster.run(UNTIL_DEAD.plus(MOMENT));

        assertThat(reads).allSatisfy(read -> assertThat(read).isCompleted());
    }

    @Test
    void nodeThatResumesIntoAPartitionAcceptsNoTokenUntilItHasGivenUpOnTheOthers() {
        SimulatedShop shop = new SimulatedShop(1, 3);
        Optional<NewToken> token = Optional.of(shop.readerToken());
        shop.cluster.node("n2").process.pause(Duration.ofSeconds(1));
        shop.cluster.members.network().side(SwimCluster.address(2), 1);
        List<CompletableFuture<Answer>> reads = read(shop, "n2", WITH_TOKEN, token);
        shop.cluster.run(Duration.ofSeconds(2));

        assertThat(reads).noneMatch(CompletableFuture::isDone);

        shop.cluster.run(Duration.ofSeconds(30));
        assertThat(isReady(shop, "n2")).isTrue();
        assertThat(shop.await(shop.read("n2", ReadPath.LOOKUP, token, Optional.empty()))
                        .incomplete())
                .isTrue();
        for (ReadPath path : List.of(ReadPath.CONSUL, ReadPath.EUREKA_APPLICATION)) {
            assertThat(shop.await(shop.read("n2", path, token, Optional.empty()))
                            .hosts())
                    .contains(Set.of("blue-0"));
        }
    }

    @Test
    void restartedNodeIsNotReadyAndFollowsNoFallbackUntilItHasMetAMajority() {
        SimulatedShop shop = new SimulatedShop(1, 3);
        shop.cluster.kill("n0");
        shop.await(shop.setFallback("n1", PREVIEW, List.of()));
        List.of("n1", "n2").forEach(shop.cluster::kill);
        shop.cluster.start(0);
        shop.cluster.run(Duration.ofSeconds(30));

        assertThat(shop.cluster.node("n0").cluster.isReady()).isTrue();
        assertThat(isReady(shop, "n0")).isFalse();
        CallContext anonymous = CallContext.NONE.withNamespace(PREVIEW);
        assertThatThrownBy(() -> shop.await(shop.at("n0").services().discovery().discover("cards", anonymous)))
                .hasMessageContaining("the fallback list of namespace 'preview' may be outdated");

        shop.cluster.start(1);
        assertThat(shop.cluster.runUntil(() -> isReady(shop, "n0"), Duration.ofSeconds(60)))
                .isTrue();
    }

    @Test
    void withoutAMajorityConsulRefusesConsistentReadsAndStatesTheAgeOfOthers() {
        SimulatedShop shop = new SimulatedShop(1, 3);
        String health = "health/service/cards";
        shop.cluster.kill("n2");
        shop.cluster.run(UNTIL_DEAD);
        WebResponse before = consul(shop, health + "?consistent");
        assertThat(before.headers())
                .containsEntry("X-Consul-KnownLeader", "true")
                .containsEntry("X-Consul-LastContact", "0");
        String blocking = health + "?wait=40s&index=" + before.headers().get("X-Consul-Index");
        var parked = shop.at("n0").get("/v1/" + blocking + "&consistent", shop.operator.withNamespace(BLUE));
        shop.cluster.run(MOMENT);
        shop.cluster.kill("n1");
        long killedNanos = shop.cluster.nowNanos();

        for (String query : List.of("?consistent", "?leader", "?max_stale=2s")) {
            assertThatThrownBy(() -> consul(shop, health + query)).hasCauseInstanceOf(NotReady.class);
            shop.cluster.run(Duration.ofSeconds(3));
        }
        for (String path : Arrays.asList(blocking, health, health + "?stale", health + "?max_stale=1h")) {
            WebResponse stale = consul(shop, path);
            assertThat(stale.headers()).containsEntry("X-Consul-KnownLeader", "false");
            long sinceMillis = (shop.cluster.nowNanos() - killedNanos) / SimulatedCluster.MILLI;
            assertThat(Long.valueOf(stale.headers().get("X-Consul-LastContact")))
                    .isBetween(sinceMillis, sinceMillis + 10_000);
        }
        assertThatThrownBy(() -> shop.await(parked)).hasMessageContaining("only 1 of 3 nodes");
        assertThat(consul(shop, "agent/services").status()).isEqualTo(200);
    }

    @Test
    void revocationEndsEveryLongPollAndFreesItsPlace() {
        SimulatedShop shop = new SimulatedShop(1, 3);
        NewToken token = shop.readerToken();
        NewToken other = shop.readerToken();
        List<CompletableFuture<Answer>> polls = park(shop, "n1", token);
        Answer first = shop.await(shop.read("n1", ReadPath.TAG_WATCH, Optional.of(other), Optional.empty()));
        CompletableFuture<Answer> unaffected =
                shop.read("n1", ReadPath.TAG_WATCH, Optional.of(other), first.position());

        shop.await(shop.revoke("n0", token));

        assertFailed(polls, Unauthorized.class);
        assertThat(unaffected).isNotDone();
        assertThat(shop.at("n1").consul().waiting()).isZero();
        assertThat(shop.await(shop.cluster
                                .node("n1")
                                .services
                                .orElseThrow()
                                .hub()
                                .stats())
                        .readers())
                .isOne();
    }

    @Test
    void expiryOfItsTokenEndsEveryLongPoll() {
        SimulatedShop shop = new SimulatedShop(1, 1);
        NewToken token = shop.token("read namespace=*", Optional.of(Duration.ofSeconds(60)));
        shop.cluster.run(Duration.ofSeconds(52));
        List<CompletableFuture<Answer>> polls = park(shop, "n0", token);
        shop.cluster.run(Duration.ofSeconds(2));

        assertFailed(polls, Unauthorized.class);
    }

    @Test
    void deletionOfItsNamespaceEndsEveryLongPoll() {
        SimulatedShop shop = new SimulatedShop(1, 1);
        shop.await(shop.setFallback("n0", PREVIEW, List.of()));
        shop.await(shop.deregister("n0", BLUE, new LeaseRef(new InstanceId("blue-0"), 0)));
        List<CompletableFuture<Answer>> polls = park(shop, "n0", shop.readerToken());
        List.of(PREVIEW, BLUE)
                .forEach(namespace ->
                        shop.await(shop.at("n0").services().namespaces().delete(namespace, false, shop.operator)));
        shop.cluster.run(MOMENT);

        assertFailed(polls, NotFound.class);
    }
}
