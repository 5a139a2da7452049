// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Selector;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.cache.ReadCache;
import io.tagbahn.server.cache.ReadCacheStats;
import io.tagbahn.server.cache.ReadMode;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.cluster.read.LookupResult;
import io.tagbahn.server.inference.PatternLookupResult;
import io.tagbahn.server.inference.Visibility;
import io.tagbahn.server.protocol.OntologyHead;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.store.InstanceView;
import io.tagbahn.text.Sha256;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Repeated reads on one of three nodes that each own a third of the entries. */
@org.junit.jupiter.api.Tag("extended")
class ReadCacheSimulationTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final String PAYMENT = "urn:x:payment";
    private static final String CARD = "urn:x:card";

    private final SimulatedCluster cluster = new SimulatedCluster(1, 1);

    /** A service name that the second node owns. */
    private String name = "";

    @BeforeEach
    void start() {
        cluster.startAll(3);
        name = names().filter(each -> ownerOf(each).equals("n1")).findFirst().orElseThrow();
        putOntology(reader(), 1, CARD);
        register("a", CARD);
    }

    private static Stream<String> names() {
        return IntStream.iterate(0, i -> i + 1).mapToObj(i -> "service-" + i);
    }

    private String ownerOf(String entry) {
        return reader().cluster.view().owners(entry).get(0);
    }

    private SimulatedNode reader() {
        return cluster.node("n0");
    }

    private SimulatedNode writer() {
        return cluster.node("n2");
    }

    private ReadCacheStats stats() {
        return reader().cache.stats();
    }

    private <T> T await(CompletionStage<T> stage) {
        assertThat(cluster.runUntil(stage.toCompletableFuture()::isDone, Duration.ofSeconds(5)))
                .isTrue();
        return stage.toCompletableFuture().join();
    }

    private void putOntology(SimulatedNode node, long version, String narrower) {
        byte[] document = ("<" + narrower + "> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <" + PAYMENT + "> .")
                .getBytes(StandardCharsets.UTF_8);
        OntologyHead head = new OntologyHead("urn:x", version, Sha256.of(document), "text/turtle", document.length);
        await(node.ontologies.replicate(head, document, Optional.empty(), () -> {}, cluster.deadline()));
    }

    private void register(String id, String... tags) {
        register(Namespace.DEFAULT, id, HOUR, List.of(tags));
    }

    private void register(Namespace namespace, String id, Duration lease, List<String> tags) {
        RegisterRequest request = new RegisterRequest(
                Instance.of(new ServiceName(name), HostPort.parse("10.0.0.1:80"))
                        .withId(new InstanceId(id)),
                Tag.parseAll("tags", tags),
                Optional.of(lease),
                RegisterMode.REPLACE,
                OptionalLong.empty());
        await(writer().cluster.coordinator().register(RegisterCommand.of(namespace, request), cluster.deadline()));
    }

    private CompletionStage<LookupResult> find(String entry, ReadMode mode) {
        return reader().cache.find(Namespace.DEFAULT, List.of(entry), mode, cluster.deadline());
    }

    private List<String> byName(ReadMode mode) {
        return ids(await(find(name, mode)).peers().get(0).stream());
    }

    private PatternLookupResult match(String concept) {
        return match(concept, ReadMode.CONFIRMED);
    }

    private PatternLookupResult match(String concept, ReadMode mode) {
        return await(reader().inference
                .in(mode)
                .match(MatchQuery.parse(concept), Selector.NONE, Visibility.ALL, cluster.deadline()));
    }

    private List<String> byConcept() {
        return ids(match(PAYMENT).found().stream().flatMap(found -> found.peers().stream()));
    }

    private static List<String> ids(Stream<InstanceView> peers) {
        return peers.map(peer -> peer.instance().id().value()).sorted().toList();
    }

    /** Repeats a read until the cache answers it. */
    private void warm(Runnable read) {
        long before = stats().hits();
        for (int i = 0; i < 50 && stats().hits() == before; i++) {
            read.run();
            cluster.run(Duration.ofMillis(50));
        }
        assertThat(stats().hits()).isGreaterThan(before);
    }

    /** Checks the name and the concept, first as they were cached earlier, and then as they are cached now. */
    private void assertFound(String... ids) {
        warm(() -> assertThat(byName(ReadMode.CONFIRMED)).containsExactly(ids));
        warm(() -> assertThat(byConcept()).containsExactly(ids));
    }

    @Test
    void registrationsOverridesAndExpiryAreSeenAtOnce() {
        assertFound("a");
        register(Namespace.DEFAULT, "b", Duration.ofSeconds(10), List.of(PAYMENT));
        assertFound("a", "b");
        await(writer().cluster
                .coordinator()
                .setStatus(new InstanceId("a"), InstanceStatus.OUT_OF_SERVICE, "", cluster.deadline()));
        assertFound("b");
        cluster.run(Duration.ofSeconds(12));
        assertFound();
    }

    @Test
    void changesOfOtherEntriesAndNamespacesKeepAResult() {
        assertFound("a");
        register(new Namespace("staging"), "b", HOUR, List.of(CARD));
        register("c", "urn:x:unrelated");
        long misses = stats().misses();

        assertThat(byConcept()).containsExactly("a");
        assertThat(stats().misses()).isEqualTo(misses);
    }

    @Test
    void ontologyChangeIsSeenAtOnce() {
        register("b", "urn:x:wallet");
        warm(this::byConcept);
        putOntology(writer(), 2, "urn:x:wallet");

        warm(() -> assertThat(byConcept()).containsExactly("b"));
    }

    @Test
    void emptyResultReportsANewNearMiss() {
        register("a");
        warm(() -> assertThat(match(CARD).diagnostics()).isEmpty());
        register("b", PAYMENT);

        assertThat(match(CARD).diagnostics()).anyMatch(hint -> hint.contains(PAYMENT));
    }

    private String iriOwnedBy(String node) {
        return names().map(each -> "urn:x:" + each)
                .filter(iri -> ownerOf(Tag.parse(iri).spelling()).equals(node))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void resultThatBecomesEmptyReportsTheNearMissesOfAllNodes() {
        String elsewhere = iriOwnedBy(ownerOf(Tag.parse(PAYMENT).spelling()).equals("n1") ? "n2" : "n1");
        putOntology(reader(), 2, elsewhere);
        register("a", elsewhere);
        warm(() -> assertThat(match(elsewhere).found()).hasSize(1));
        register("b", PAYMENT);
        register("a");

        assertThat(match(elsewhere).diagnostics()).anyMatch(hint -> hint.contains(PAYMENT));
    }

    @ParameterizedTest
    @EnumSource(names = {"CONFIRMED", "STALE"})
    void onlyTheNodeWhoseTagsChangedIsAskedAgain(ReadMode mode) {
        String narrower = iriOwnedBy("n1");
        putOntology(reader(), 2, narrower);
        register("a", PAYMENT);
        warm(this::byConcept);
        register("b", narrower);
        cluster.run(ReadCache.STALE_MAX);
        int changedCalls = cluster.node("n1").matchCalls;
        int unchangedCalls = cluster.node("n2").matchCalls;

        for (int i = 0; i < 3; i++) {
            assertThat(match(PAYMENT, mode).found()).hasSize(2);
        }
        assertThat(cluster.node("n1").matchCalls).isEqualTo(changedCalls + 1);
        assertThat(cluster.node("n2").matchCalls).isEqualTo(unchangedCalls);
    }

    @Test
    void changeBeyondTheRetainedLogIsSeen() {
        assertFound("a");
        register("b", CARD);
        register(new Namespace("staging"), "c", HOUR, names().limit(5_000).toList());

        assertFound("a", "b");
    }

    @Test
    void concurrentReadsShareARoundThatStartsAfterThem() {
        assertFound("a");
        ReadCacheStats before = stats();
        burst(50).forEach(this::await);

        assertThat(stats().hits() - before.hits()).isEqualTo(50);
        // The first read starts a round at once, which is too early for the others.
        assertThat(stats().confirmations() - before.confirmations()).isEqualTo(2);
    }

    private List<CompletionStage<LookupResult>> burst(int reads) {
        return IntStream.range(0, reads)
                .mapToObj(i -> find(name, ReadMode.CONFIRMED))
                .toList();
    }

    @Test
    void callersThatComeBackShareOneRound() {
        assertFound("a");
        burst(20).forEach(this::await);
        long confirmations = stats().confirmations();
        for (int i = 0; i < 10; i++) {
            burst(20).forEach(this::await);
        }

        // Without the pause, the first read of each burst would have a round of its own.
        assertThat(stats().confirmations() - confirmations).isBetween(10L, 12L);
    }

    @Test
    void callerThatIsLeftAloneSoonStopsWaitingForOthers() {
        assertFound("a");
        burst(20).forEach(this::await);
        long confirmations = stats().confirmations();
        byName(ReadMode.CONFIRMED);
        byName(ReadMode.CONFIRMED);
        CompletionStage<LookupResult> third = find(name, ReadMode.CONFIRMED);

        assertThat(stats().confirmations()).isEqualTo(confirmations + 3);
        assertThat(await(third).peers().get(0)).hasSize(1);
    }

    @Test
    void ordinaryVariationOfLatencyCausesNoMiss() {
        cluster.delayNanosMax = Duration.ofMillis(15).toNanos();
        assertFound("a");
        long misses = stats().misses();
        for (int i = 0; i < 200; i++) {
            assertThat(byConcept()).containsExactly("a");
        }

        assertThat(stats().misses()).isEqualTo(misses);
    }

    @Test
    void conceptsAloneHitTheCacheAtTheDefaultDeadlineAlsoAfterASlowSpell() {
        hitsAtTheDefaultDeadline(100);
        assertThat(hitsAtTheDefaultDeadline(100)).isEqualTo(100);

        for (int i = 0; i < 128; i++) {
            reader().cluster.hedgeDelay().add(Duration.ofMillis(500).toNanos());
        }
        long confirmations = stats().confirmations();
        long startNanos = cluster.nowNanos();
        assertThat(hitsAtTheDefaultDeadline(100)).isZero();
        long tenths = (cluster.nowNanos() - startNanos) / Duration.ofMillis(100).toNanos();
        assertThat(stats().confirmations() - confirmations).isLessThanOrEqualTo(3 * (tenths + 1));

        hitsAtTheDefaultDeadline(400);
        assertThat(hitsAtTheDefaultDeadline(100)).isEqualTo(100);
    }

    private long hitsAtTheDefaultDeadline(int lookups) {
        long before = stats().hits();
        for (int i = 0; i < lookups; i++) {
            // A request has used a little of its second when it reaches the cache.
            long deadlineNanos = cluster.nowNanos() + Duration.ofMillis(999).toNanos();
            await(reader().inference
                    .in(ReadMode.CONFIRMED)
                    .match(MatchQuery.parse(PAYMENT), Selector.NONE, Visibility.ALL, deadlineNanos));
            cluster.run(Duration.ofMillis(20));
        }
        return stats().hits() - before;
    }

    @Test
    void staleReadNeedsNoMessageAndIsAtMostOneSecondOld() {
        assertFound("a");
        byName(ReadMode.CONFIRMED);
        register("b", CARD);
        int messages = cluster.changeLogReads;

        assertThat(find(name, ReadMode.STALE).toCompletableFuture()).isDone();
        assertThat(byName(ReadMode.STALE)).containsExactly("a");
        assertThat(cluster.changeLogReads).isEqualTo(messages);
        cluster.run(ReadCache.STALE_MAX);
        assertThat(byName(ReadMode.STALE)).containsExactly("a", "b");
    }

    @Test
    void steadyStaleReadsNeverWait() {
        assertFound("a");
        for (int i = 0; i < 50; i++) {
            assertThat(find(name, ReadMode.STALE).toCompletableFuture()).isDone();
            cluster.run(Duration.ofMillis(100));
        }
    }

    @Test
    void staleReadIsDegradedOnceItsOwnerCannotConfirmIt() {
        assertFound("a");
        cluster.node("n1").process.pause(Duration.ofSeconds(10));
        cluster.run(ReadCache.STALE_MAX);

        assertThat(await(find(name, ReadMode.STALE)).mayBeIncomplete()).isTrue();
    }

    @Test
    void queryThatExcludesIsConfirmedEvenIfStale() {
        InstanceQuery query = InstanceQuery.builder().all(name).not("canary").build();
        Runnable read =
                () -> await(reader().inference.in(ReadMode.STALE).query(query, Visibility.ALL, cluster.deadline()));
        warm(read);
        warm(read);
        warm(read);
        register("b");

        assertThat(await(reader().inference.in(ReadMode.STALE).query(query, Visibility.ALL, cluster.deadline()))
                        .result()
                        .instances())
                .hasSize(2);
    }

    @Test
    void localReadsAndReadsThatNeverRepeatAreNotCached() {
        String local =
                names().filter(each -> ownerOf(each).equals("n0")).findFirst().orElseThrow();
        names().limit(300).forEach(each -> {
            await(find(each, ReadMode.CONFIRMED));
            await(find(local, ReadMode.CONFIRMED));
        });

        assertThat(stats().misses()).isBetween(100L, 299L);
        assertThat(stats().bytes()).isZero();
        assertThat(cluster.changeLogReads).isZero();
    }

    @Test
    void idleCacheSendsNothingAndReleasesItsMemory() {
        assertFound("a");
        int messages = cluster.changeLogReads;
        cluster.run(Duration.ofMinutes(2));

        assertThat(cluster.changeLogReads).isEqualTo(messages);
        assertThat(stats().bytes()).isZero();
    }

    @org.junit.jupiter.api.Tag("slow")
    @Test
    void manyDistinctReadsStayWithinTheBound() {
        assertFound("a");
        cluster.delayNanosMax = 1_000;
        names().limit(Long.getLong("cache.reads", 10_000)).forEach(each -> {
            await(find(each, ReadMode.CONFIRMED));
            await(find(each, ReadMode.CONFIRMED));
            assertThat(stats().bytes()).isLessThanOrEqualTo(SimulatedCluster.CACHE_BYTES_MAX);
        });

        assertThat(stats().bytes()).isGreaterThan(SimulatedCluster.CACHE_BYTES_MAX / 2);
    }
}
