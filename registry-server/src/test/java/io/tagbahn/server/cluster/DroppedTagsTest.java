// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Selector;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Where;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.cache.ReadMode;
import io.tagbahn.server.inference.PatternLookupResult;
import io.tagbahn.server.inference.Visibility;
import io.tagbahn.server.protocol.OntologyHead;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.text.Sha256;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a lookup by concept returns just after an instance has dropped a matching tag, and the messages that it takes. */
@org.junit.jupiter.api.Tag("extended")
class DroppedTagsTest {

    private static final String PAYMENT = "urn:x:payment";
    private static final String CARD = "urn:x:card";
    private static final String WALLET = "urn:x:wallet";
    private static final byte[] DOCUMENT = """
            @prefix rdfs: <http://www.w3.org/2000/01/rdf-schema#> .
            <urn:x:card> rdfs:subClassOf <urn:x:payment> .
            <urn:x:wallet> rdfs:subClassOf <urn:x:payment> .
            """.getBytes(StandardCharsets.UTF_8);

    private SimulatedCluster cluster = new SimulatedCluster(1, 1);

    private void start(int nodes, int replicas) {
        cluster = new SimulatedCluster(1, replicas);
        cluster.startAll(nodes);
        OntologyHead head = new OntologyHead("urn:x", 1, Sha256.of(DOCUMENT), "text/turtle", DOCUMENT.length);
        cluster.node("n0").ontologies.replicate(head, DOCUMENT, Optional.empty(), () -> {}, cluster.deadline());
        cluster.run(Duration.ofSeconds(10));
    }

    @Test
    void repeatedLookupsShareTheirMessagesAndADroppedTagAddsFew() {
        start(5, 3);
        String id = idWithHomes(homes -> !homes.contains("n0"));
        await(register("n0", "stable", WALLET));
        await(register("n0", id, CARD));
        messagesOfBursts(100);

        // Two other nodes confirm each burst of 16 lookups, in one round or sometimes two.
        assertThat(messagesOfBursts(10)).isBetween(20, 30);

        await(register("n0", id, "eu"));
        int before = messages();
        assertThat(ids(await(match("n0", PAYMENT)))).containsExactly("stable");
        assertThat(messages() - before)
                .as("two confirmations, up to two matches and one record")
                .isLessThanOrEqualTo(5);
        int recordReads = cluster.recordReads;
        messagesOfBursts(3);
        assertThat(messagesOfBursts(10)).isBetween(20, 30);
        assertThat(cluster.recordReads).isEqualTo(recordReads);
    }

    private int messagesOfBursts(int bursts) {
        int before = messages();
        for (int i = 0; i < bursts; i++) {
            IntStream.range(0, 16)
                    .mapToObj(any -> match("n0", PAYMENT))
                    .toList()
                    .forEach(this::await);
        }
        return messages() - before;
    }

    private int messages() {
        return cluster.changeLogReads
                + cluster.recordReads
                + cluster.running().stream()
                        .skip(1)
                        .mapToInt(node -> node.matchCalls)
                        .sum();
    }

    @Test
    void localLookupReadsNoRecordForATagThatWasDroppedBeforeItBegan() {
        start(5, 5);
        String id = idWithHomes(homes -> !homes.contains("n0"));
        await(register("n0", id, CARD));
        await(register("n0", id, "eu"));
        int before = cluster.recordReads;

        assertThat(ids(await(match("n0", PAYMENT)))).isEmpty();
        assertThat(cluster.recordReads).isEqualTo(before);
    }

    @Test
    void droppedTagIsNoNearMissAndHidesNone() {
        start(1, 1);
        await(register("n0", "broad", PAYMENT));
        await(register("n0", "narrow", CARD));

        await(register("n0", "narrow", "eu"));
        assertThat(await(match("n0", CARD)).diagnostics())
                .isNotEmpty()
                .allMatch(hint -> hint.contains(PAYMENT) && !hint.contains(CARD));

        await(register("n0", "broad", "eu"));
        assertThat(await(match("n0", CARD)).diagnostics()).isEmpty();
    }

    @Test
    void silentHomesMarkTheResult() {
        start(5, 1);
        String reader = ownerOf(CARD);
        String id = idWithHomes(homes -> !homes.contains(reader));
        String name = tagOwnedBy(reader);
        await(register(reader, id, name));
        await(register(reader, id, "eu"));
        String other = cluster.running().stream()
                .map(node -> node.id)
                .filter(node -> !node.equals(reader) && !homesOf(id).contains(node))
                .findFirst()
                .orElseThrow();
        cluster.refused.addAll(homesOf(id));

        var found = await(cluster.node(other)
                .inference
                .query(InstanceQuery.builder().all(name).build(), Visibility.ALL, cluster.deadline()));

        assertThat(found.result().degradedReason()).isEqualTo(DegradedReason.INCOMPLETE);
    }

    @Test
    void silentHomesMarkALookupOfTagsFromTwoVersions() {
        start(5, 1);
        String id = idWithHomes(homes -> !homes.contains("n0") && !homes.contains("n1"));
        List<String> tags = List.of(tagOwnedBy("n0"), tagOwnedBy("n1"));
        await(register("n0", id, tags.get(1)));
        cluster.lateAt.put("n1", Duration.ofMillis(150));
        register("n0", id, tags.get(0));
        cluster.run(Duration.ofMillis(30));
        cluster.refused.addAll(homesOf(id));

        var found = await(cluster.node("n0").inference.findTogether(tags, Visibility.ALL, cluster.deadline()));

        assertThat(found.hasCommonInstance()).isFalse();
        assertThat(found.degradedReason()).isEqualTo(DegradedReason.INCOMPLETE);
    }

    @Test
    void oneRecordDecidesAnExclusionForAllInstancesWithItsTags() {
        start(5, 1);
        for (int i = 0; i < 30; i++) {
            await(register("n0", "pay-" + i, CARD));
        }
        InstanceQuery query = InstanceQuery.builder().all(PAYMENT).not("canary").build();
        int before = cluster.recordReads;

        var found = await(cluster.node("n0").inference.query(query, Visibility.ALL, cluster.deadline()));

        assertThat(found.result().total()).isEqualTo(30);
        assertThat(cluster.recordReads - before).as("the homes of one instance").isBetween(2, 3);
    }

    @Test
    void recordsThatDoNotFitIntoOneResponseAreReadInFurtherRounds() {
        cluster.frameBytesMax = 64 << 10;
        cluster.startAll(5);
        for (int i = 0; i < 100; i++) {
            String own = "urn:x:" + "t".repeat(200) + i + "-";
            String[] tags = IntStream.range(0, 20)
                    .mapToObj(n -> n == 0 ? CARD : own + n)
                    .toArray(String[]::new);
            await(register("n0", "pay-" + i, tags));
        }
        InstanceQuery query = InstanceQuery.builder().all(CARD).not("canary").build();

        var found = await(cluster.node("n0").inference.query(query, Visibility.ALL, cluster.deadline()));

        assertThat(found.result().total()).isEqualTo(100);
        assertThat(found.result().degraded()).isFalse();
    }

    @org.junit.jupiter.api.Tag("slow")
    @Test
    void silentHomeDoesNotMarkAnExclusionIfTheOthersAgreeWithThePostings() {
        start(5, 3);
        String id = idWithHomes(homes -> !homes.contains("n0"));
        await(register("n0", id, CARD));
        cluster.refused.add(homesOf(id).get(0));
        InstanceQuery query = InstanceQuery.builder().all(PAYMENT).not("canary").build();

        var found = await(cluster.node("n0").inference.query(query, Visibility.ALL, cluster.deadline()));

        assertThat(found.result().total()).isEqualTo(1);
        assertThat(found.result().degraded()).isFalse();
    }

    @Test
    void localExclusionReadsNoRecord() {
        start(3, 3);
        await(register("n0", "pay", CARD));
        InstanceQuery query = InstanceQuery.builder().all(PAYMENT).not("canary").build();
        int before = cluster.recordReads;

        var found = await(cluster.node("n0").inference.query(query, Visibility.ALL, cluster.deadline()));

        assertThat(found.result().total()).isEqualTo(1);
        assertThat(cluster.recordReads).isEqualTo(before);
    }

    /** During a recovery, an incomplete read of the excluded tag is no error, so only the record can exclude an instance. */
    @Test
    void localExclusionReadsTheRecordDuringARecovery() {
        cluster.checkpoints.enable();
        cluster.startAll(3);
        String wanted = tagOwnedBy("n0", "urn:x:card-");
        String unwanted = tagOwnedBy("n1", "urn:x:canary-");
        await(register("n0", "canary", wanted, unwanted));
        await(register("n0", "stable", wanted));
        cluster.run(Duration.ofSeconds(2));
        cluster.running().forEach(node -> cluster.kill(node.id));
        cluster.startAll(3);
        cluster.run(Duration.ofSeconds(10));
        cluster.refused.addAll(List.of("n1", "n2"));

        QueryResult found = await(exclude("n0", wanted, unwanted));

        assertThat(found.instances())
                .extracting(each -> each.instance().id().value())
                .containsExactly("stable");
    }

    @Test
    void instanceThatCannotBeCheckedBeforeTheDeadlineMarksTheResult() {
        start(5, 1);
        String wanted = tagOwnedBy("n1");
        // So many instances are joined on a matching thread, which stalls while their postings are read.
        IntStream.range(0, 300)
                .mapToObj(i -> register("n0", "pay-" + i, wanted))
                .toList()
                .forEach(this::await);
        CompletionStage<QueryResult> query = exclude("n0", wanted, tagOwnedBy("n0"));
        cluster.node("n0").threads.stall(SimulatedThreads.Job.MATCHER, Duration.ofSeconds(3));

        QueryResult found = await(query);

        assertThat(found.instances()).isEmpty();
        assertThat(found.degradedReason()).isEqualTo(DegradedReason.INCOMPLETE);
    }

    @org.junit.jupiter.api.Tag("slow")
    @Test
    void homesThatHaveJustRestartedCannotVouchThatAnInstanceIsGone() {
        start(5, 1);
        String wanted = tagOwnedBy("n1");
        String id = idWithHomes(homes -> !homes.contains("n0") && !homes.contains("n1"));
        await(register("n0", id, wanted));
        String unwanted = tagOwnedBy("n0");
        List<String> homes = homesOf(id);
        // The reader does not notice the restarts, and the homes do not finish their state transfer.
        cluster.node("n0").threads.stall(SimulatedThreads.Job.TIMER, Duration.ofSeconds(5));
        cluster.node("n1").threads.stall(SimulatedThreads.Job.TIMER, Duration.ofSeconds(5));
        for (String home : homes) {
            int number = cluster.node(home).number;
            cluster.kill(home);
            cluster.start(number);
            assertThat(cluster.runUntil(() -> cluster.nodes.containsKey(home), Duration.ofSeconds(1)))
                    .isTrue();
            cluster.node(home).threads.stall(SimulatedThreads.Job.TIMER, Duration.ofSeconds(5));
        }

        QueryResult found = await(exclude("n0", wanted, unwanted));

        assertThat(found.instances()).isEmpty();
        assertThat(found.degradedReason()).isEqualTo(DegradedReason.INCOMPLETE);
    }

    @Test
    void failedReadOfARequiredTagMarksALookupByConcept() {
        start(2, 1);
        String required = tagOwnedBy("n1");
        await(register("n0", "pay", CARD, required));
        Selector selector = new Selector(Where.NONE, List.of(Tag.parse(required)));
        cluster.loss = 0.1;

        List<PatternLookupResult> results = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            cluster.node("n0")
                    .inference
                    .match(MatchQuery.parse(PAYMENT), selector, Visibility.ALL, cluster.deadline())
                    .thenAccept(results::add);
            cluster.run(Duration.ofSeconds(1));
        }

        assertThat(results)
                .filteredOn(result -> result.found().isEmpty())
                .extracting(PatternLookupResult::degradedReason)
                .containsOnly(DegradedReason.INCOMPLETE);
    }

    private CompletionStage<QueryResult> exclude(String node, String wanted, String unwanted) {
        InstanceQuery query = InstanceQuery.builder().all(wanted).not(unwanted).build();
        return cluster.node(node)
                .inference
                .query(query, Visibility.ALL, cluster.deadline())
                .thenApply(found -> found.result());
    }

    /** A watch would keep the instance for good, because no posting changes when the home catches up. */
    @Test
    void lateHomeDoesNotBringBackTheDroppedTag() {
        start(5, 1);
        String id = idWithHomes(homes -> !homes.contains(ownerOf(CARD)));
        String late = homesOf(id).get(2);
        await(register(homesOf(id).get(0), id, CARD));
        cluster.lateAt.put(late, Duration.ofMillis(150));
        register(homesOf(id).get(0), id, "eu");
        cluster.run(Duration.ofMillis(30));

        assertThat(ids(await(match(late, PAYMENT)))).isEmpty();
    }

    @Test
    void homeThatHasNotSeenTheTagCannotRuleTheInstanceOut() {
        start(5, 1);
        assertThat(ownerOf(CARD)).isNotEqualTo(ownerOf(WALLET));
        String late = ownerOf(WALLET);
        String id = idWithHomes(homes -> homes.get(2).equals(late));
        String primary = homesOf(id).get(0);
        await(register(primary, id, "eu"));
        cluster.lateAt.put(late, Duration.ofMillis(150));
        for (String tag : List.of(CARD, WALLET)) {
            register(primary, id, tag);
            cluster.run(Duration.ofMillis(30));
        }

        assertThat(ids(await(match(late, PAYMENT)))).containsExactly(id);
    }

    @Test
    void moreDroppedTagsThanANodeRemembersMarkOnlyTheLookupsThatTheyMayOverlap() {
        start(2, 1);
        await(register("n0", "stable", CARD));
        await(register(
                "n0",
                "large",
                IntStream.iterate(0, i -> i + 1)
                        .mapToObj(i -> "tag-" + i)
                        .filter(tag -> ownerOf(tag).equals("n1"))
                        .limit(20_001)
                        .toArray(String[]::new)));
        await(register("n0", "large"));

        PatternLookupResult marked = await(match("n0", PAYMENT));
        assertThat(ids(marked)).containsExactly("stable");
        assertThat(marked.degradedReason()).isEqualTo(DegradedReason.INCOMPLETE);
        InstanceQuery query = InstanceQuery.builder().all(PAYMENT).build();
        assertThat(await(cluster.node("n0").inference.query(query, Visibility.ALL, cluster.deadline()))
                        .result()
                        .degraded())
                .isTrue();

        cluster.run(Duration.ofSeconds(2));
        assertThat(await(match("n0", PAYMENT)).degraded()).isFalse();
    }

    private String tagOwnedBy(String node) {
        return tagOwnedBy(node, "tag-");
    }

    private String tagOwnedBy(String node, String prefix) {
        return IntStream.range(0, 1_000)
                .mapToObj(i -> prefix + i)
                .filter(tag -> ownerOf(tag).equals(node))
                .findFirst()
                .orElseThrow();
    }

    private String ownerOf(String tag) {
        return cluster.node("n0")
                .cluster
                .view()
                .owners(Tag.parse(tag).spelling())
                .get(0);
    }

    private List<String> homesOf(String id) {
        return cluster.node("n0").cluster.view().pendingHomes(new InstanceId(id));
    }

    private String idWithHomes(Predicate<List<String>> condition) {
        return IntStream.range(0, 1_000)
                .mapToObj(i -> "pay-" + i)
                .filter(id -> condition.test(homesOf(id)))
                .findFirst()
                .orElseThrow();
    }

    private CompletionStage<?> register(String node, String id, String... tags) {
        RegisterRequest request = new RegisterRequest(
                Instance.of(new ServiceName("pay"), HostPort.parse("10.0.0.1:80"))
                        .withId(new InstanceId(id)),
                Tag.parseAll("tags", List.of(tags)),
                Optional.of(Duration.ofHours(1)),
                RegisterMode.REPLACE,
                OptionalLong.empty());
        return cluster.node(node).cluster.coordinator().register(RegisterCommand.of(request), cluster.deadline());
    }

    private CompletionStage<PatternLookupResult> match(String node, String concept) {
        return cluster.node(node)
                .inference
                .in(ReadMode.CONFIRMED)
                .match(MatchQuery.parse(concept), Selector.NONE, Visibility.ALL, cluster.deadline());
    }

    private static List<String> ids(PatternLookupResult result) {
        return result.found().stream()
                .flatMap(found -> found.peers().stream())
                .map(peer -> peer.instance().id().value())
                .toList();
    }

    private <T> T await(CompletionStage<T> stage) {
        assertThat(cluster.runUntil(stage.toCompletableFuture()::isDone, Duration.ofSeconds(5)))
                .isTrue();
        return stage.toCompletableFuture().join();
    }
}
