// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.Iri;
import io.tagbahn.model.Match;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.OntologyScope;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.matching.MatchResult;
import io.tagbahn.semantics.internal.matching.TagIndex;
import io.tagbahn.semantics.internal.reasoning.TagReasoner.Conclusions;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import io.tagbahn.semantics.internal.selection.Providers;
import io.tagbahn.semantics.internal.selection.RandomDescriptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs over single descriptions give the answers of one run over everything. */
@org.junit.jupiter.api.Tag("extended")
class IncrementalReasonerTest {

    private static final long SEED = Long.getLong("incremental.seed", 1);
    private static final int HISTORIES = Integer.getInteger("incremental.histories", 30);
    private static final int STEPS = 14;

    /** Keeps an index current as the client does. */
    private static final class Follower {
        final IncrementalReasoner incremental = new IncrementalReasoner(Duration.ZERO);
        final TagReasoner reasoner;
        final boolean withGraph;
        Set<Tag> tags = Set.of();
        TagIndex index = TagIndex.empty(TermClosure.empty());

        Follower(Reasoning reasoning, String ontology, boolean withGraph) {
            this.reasoner = new TagReasoner(
                            reasoning.setup(), List.of(TestOntologies.turtle(ontology)), OntologyScope.EVERYTHING)
                    .querying(withGraph ? PredicateSet.ALL : PredicateSet.NONE);
            this.withGraph = withGraph;
        }

        Conclusions moveTo(Collection<Tag> next) {
            List<Tag> added = next.stream().filter(tag -> !tags.contains(tag)).toList();
            List<Tag> removed = tags.stream().filter(tag -> !next.contains(tag)).toList();
            Map<String, Boolean> changes = new HashMap<>();
            factsOf(added).forEach(fact -> changes.put(fact, true));
            factsOf(removed).forEach(fact -> changes.put(fact, false));
            tags = new LinkedHashSet<>(next);
            index = index.with(added, removed);
            Conclusions conclusions =
                    incremental.conclude(reasoner, withGraph, changes, kept -> MemoryBudget.UNLIMITED);
            index = index.on(conclusions.closure());
            return conclusions;
        }

        Conclusions wholeRun() {
            return withGraph
                    ? reasoner.concludeWithGraph(factsOf(tags), MemoryBudget.UNLIMITED)
                    : reasoner.conclude(factsOf(tags), MemoryBudget.UNLIMITED);
        }

        private static List<String> factsOf(Collection<Tag> tags) {
            return tags.stream().filter(TagReasoner::isFact).map(Tag::spelling).toList();
        }
    }

    @Test
    void answersEqualThoseOfAWholeRunAfterEveryChange() {
        Random seeds = new Random(SEED);
        long wholeRuns = 0;
        for (int i = 0; i < HISTORIES; i++) {
            List<String> trace = new ArrayList<>();
            try {
                wholeRuns += checkHistory(new Random(seeds.nextLong()), trace);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(
                        "-Dincremental.seed=" + SEED + ", history " + i + ":\n" + String.join("\n", trace), e);
            }
        }
        assertThat((double) wholeRuns / (HISTORIES * STEPS))
                .as("the share of whole runs")
                .isBetween(0.2, 0.7);
    }

    @Test
    void localRunsReuseAThreadUntilTheReasonerCloses() throws InterruptedException {
        TagReasoner reasoner =
                new TagReasoner(Reasoning.rdfs().withTags().setup(), List.of(), OntologyScope.EVERYTHING);
        IncrementalReasoner incremental = new IncrementalReasoner(Duration.ofHours(1));
        try {
            for (int kind = 0; kind < 3; kind++) {
                Description provider = RandomDescriptions.description(":acme a :kind" + kind);
                Map<String, Boolean> added = new HashMap<>();
                Follower.factsOf(provider.tags()).forEach(fact -> added.put(fact, true));
                incremental.conclude(reasoner, false, added, kept -> MemoryBudget.UNLIMITED);
                awaitIdleThreads();
            }

            assertThat(reasonerThreads()).hasSize(1);
        } finally {
            incremental.close();
        }
        for (Thread thread : reasonerThreads()) {
            thread.join(Duration.ofMinutes(1).toMillis());
        }
        assertThat(reasonerThreads()).isEmpty();
    }

    private static void awaitIdleThreads() {
        long beganNanos = System.nanoTime();
        while (reasonerThreads().stream().anyMatch(thread -> thread.getState() != Thread.State.TIMED_WAITING)) {
            assertThat(Duration.ofNanos(System.nanoTime() - beganNanos))
                    .as("the wait for idle threads")
                    .isLessThan(Duration.ofMinutes(1));
        }
    }

    private static List<Thread> reasonerThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals(ReasoningBudget.THREAD_NAME))
                .toList();
    }

    private static long checkHistory(Random random, List<String> trace) {
        RandomDescriptions generator = new RandomDescriptions(random);
        Collections.addAll(trace, generator.rules(), generator.ontology());
        Follower follower =
                new Follower(RandomDescriptions.reasoning(trace.get(0)), trace.get(1), random.nextInt(3) > 0);
        List<List<Tag>> hosts = new ArrayList<>(Collections.nCopies(6, List.of()));
        List<String> providers = new ArrayList<>(List.of(":i0"));
        Runnable checkPrevious = () -> {};
        for (int step = 0; step < STEPS; step++) {
            List<Tag> late = new ArrayList<>();
            do {
                int kind = random.nextInt(8);
                int host = random.nextInt(hosts.size());
                String other = generator.pick(providers.subList(Math.max(0, providers.size() - 3), providers.size()));
                if (kind < 2) {
                    hosts.set(host, kind == 0 ? List.of() : List.of(generator.sharedTag(other)));
                    trace.add("step " + step + ", host " + host + ": " + hosts.get(host));
                } else {
                    String turtle = generator.provider();
                    trace.add("step " + step + ", host " + host + ": " + turtle.replace(":other", other));
                    Description description = RandomDescriptions.description(turtle);
                    hosts.set(host, RandomDescriptions.referringTo(other, description));
                    providers.add(description.provider().ntriples());
                    late.addAll(kind == 2 ? List.of(generator.pick(description.tags())) : List.of());
                }
            } while (random.nextInt(4) == 0);

            Conclusions actual = follower.moveTo(hosts.stream()
                    .flatMap(List::stream)
                    .filter(tag -> !late.contains(tag))
                    .toList());

            Conclusions expected = follower.wholeRun();
            checkPrevious.run(); // a query may still be reading that version
            checkPrevious = () ->
                    assertThat(triples(actual, Triple.ANY)).containsExactlyElementsOf(triples(expected, Triple.ANY));
            checkPrevious.run();
            assertSameConclusions(actual, expected, follower.tags, generator);
            assertSameMatches(
                    follower.index,
                    TagIndex.of(expected.closure(), follower.tags),
                    generator,
                    providers.get(providers.size() - 1));
        }
        return follower.incremental.wholeRuns();
    }

    private static List<String> triples(Conclusions conclusions, Triple pattern) {
        return conclusions.graph().stream()
                .flatMap(graph -> graph.graph().find(pattern).toList().stream())
                .map(Triple::toString)
                .sorted()
                .toList();
    }

    private static void assertSameConclusions(
            Conclusions actual, Conclusions expected, Set<Tag> tags, RandomDescriptions generator) {
        assertThat(actual.descriptions().values())
                .toIterable()
                .hasSameElementsAs(() -> expected.descriptions().values());
        assertThat(actual.incomplete()).isEqualTo(expected.incomplete());
        assertThat(actual.diagnostics())
                .hasSameSizeAs(expected.diagnostics()); // each names any one of the failed matches
        Function<Conclusions, List<String>> why = each -> ProviderFacts.of(
                new ServiceName("shop"), List.copyOf(tags), each.closure(), each.graph(), PredicateSet.ALL);
        assertThat(why.apply(actual)).isEqualTo(why.apply(expected));
        if (expected.graph().isPresent()) {
            Triple some = generator.pick(expected.graph()
                    .get()
                    .graph()
                    .find()
                    .andThen(List.of(Triple.ANY).iterator())
                    .toList());
            for (int bound = 1; bound < 8; bound++) {
                Triple pattern = Triple.create(
                        (bound & 1) == 0 ? Node.ANY : some.getSubject(),
                        (bound & 2) == 0 ? Node.ANY : some.getPredicate(),
                        (bound & 4) == 0 ? Node.ANY : some.getObject());
                assertThat(triples(actual, pattern)).isEqualTo(triples(expected, pattern));
            }
            for (String where :
                    List.of("{ ?provider :p0 [ :n ?n ] } ORDER BY ?n", "{ ?provider a :C }", "{ ?provider :n 1.50 }")) {
                String query = RandomDescriptions.expand(generator.fill(where));
                Function<Conclusions, List<Object>> select = each -> {
                    Providers found = TestFacts.select(each.graph().orElseThrow(), query);
                    // The hint about subclasses tries an arbitrary instance.
                    return List.of(
                            found.iris(),
                            found.ranks(),
                            found.unknownTerms().keySet(),
                            found.diagnostics().stream()
                                    .filter(text -> !text.contains("has subclasses"))
                                    .toList());
                };
                assertThat(select.apply(actual)).as(query).isEqualTo(select.apply(expected));
            }
        }
    }

    private static void assertSameMatches(
            TagIndex actual, TagIndex expected, RandomDescriptions generator, String provider) {
        for (String pattern : List.of(":C", ":C", ":I", provider, ":C :P *", "* :P :C", "* * " + provider)) {
            MatchQuery plain = MatchQuery.parse(RandomDescriptions.expand(generator.fill(pattern)))
                    .explained();
            for (MatchMode mode : MatchMode.values()) {
                MatchQuery query =
                        generator.pick(List.of(plain, plain.withSubjects())).inMode(mode);
                assertThat(summary(actual, query)).as("%s", query).containsExactlyElementsOf(summary(expected, query));
            }
        }
    }

    private static List<String> summary(TagIndex index, MatchQuery query) {
        MatchResult result = index.match(query);
        return Stream.concat(
                        result.diagnostics().stream().filter(text -> !text.startsWith("rule ")),
                        result.matches().stream()
                                .map(match -> match.tag() + " " + match.degree() + " " + match.distance() + " "
                                        + explanation(match, query)))
                .toList();
    }

    /** An explanation may take any of several equally short paths through the ontology. Of such a path, only the start is compared. */
    private static String explanation(Match match, MatchQuery query) {
        List<String> steps = match.explanation();
        return match.distance() <= 1
                        && steps.stream().allMatch(step -> step.endsWith(Match.TAG) || step.endsWith(Match.DERIVED))
                ? steps.toString()
                : "starts at the concept: "
                        + steps.get(0).contains(query.pattern().spelling());
    }

    @Test
    void classThatIsAlsoAnInstanceBringsItsOwnInstancesNoNearer() {
        TermClosure closure = TermClosure.of(List.of(TestOntologies.turtle(
                ":acme a :visa . :visa a :payment ; rdfs:subClassOf :card . :card rdfs:subClassOf :payment .")));

        MatchResult result = TagIndex.of(closure, List.of(new Iri(TestOntologies.EX + "acme")))
                .match(MatchQuery.parse(TestOntologies.EX + "payment"));

        assertThat(result.matches()).extracting(Match::distance).containsExactly(3);
    }

    private static List<Tag> providers(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(i -> RandomDescriptions.description("<> a :card ; :offers [ :fee " + i + " ]"))
                .flatMap(each -> each.tags().stream())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rdfs",
                "[(?p :offers ?o) (?o :fee ?f) le(?f, 2) noValue(?p :suspended) -> (?p rdfs:subClassOf :cheap)]",
                "@include <RDFS> .\n[(?p rdf:type :cheap) <- (?p rdf:type :payment) (?p :via ?bank) (?bank :in :EU)]"
            })
    void localRulesNeedOnlyOneWholeRunEvenBesideAPinnedDescription(String rules) {
        Follower follower = new Follower(RandomDescriptions.reasoning(rules), ":card rdfs:subClassOf :payment .", true);
        List<Tag> pinned = RandomDescriptions.description("<> a <#kind>").tags();

        for (int i = 0; i < 4; i++) {
            follower.moveTo(
                    Stream.concat(pinned.stream(), providers(i, i + 2).stream()).toList());
        }

        assertThat(follower.incremental.wholeRuns()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            (?p :fee ?f) (?q :fee ?g) le(?f, ?g) -> (?p :beats ?q) | concludes about ?p from facts about ?q
            (?p :accepts ?c) -> (?c rdf:type :used)                | concludes about ?c from facts about ?p
            (?p :fee ?f) makeTemp(?x) -> (?p :has ?x)              | calls makeTemp
            (?p :fee 7) -> remove(0)                               | calls remove
            (?p :a :b) <- noValue(?p :c) (?p :fee ?f)              | calls noValue on any subject
            (?p :a ?b) noValue(?p :c) -> (?p :c ?b)                | calls noValue on what a forward rule concludes
            (?p :a ?b) -> (?p rdfs:range ?b)                       | concludes statements with the predicate
            (?p :a ?any) <- (?p :b :c)                             | has an unbound variable
            (?p :a ?b) -> [(?x :c ?b) <- (?x :d ?p)]               | has a nested rule
            """)
    void obstacleNamesTheRule(String rule, String reason) {
        Follower follower = new Follower(RandomDescriptions.reasoning("[odd: " + rule + "]"), ":card a :kind .", false);

        follower.moveTo(providers(0, 1));

        assertThat(follower.incremental.obstacle().orElseThrow()).startsWith("the rule odd " + reason);
    }

    @Test
    void owlIsNotLocal() {
        Follower follower = new Follower(Reasoning.owl(), ":card a :kind .", false);

        follower.moveTo(providers(0, 1));
        follower.moveTo(providers(0, 2));

        assertThat(follower.incremental.wholeRuns()).isEqualTo(2);
    }

    @Test
    void sizeLimitCountsTheDescriptionsInMemoryButNotThoseThatHaveLeft() {
        Reasoning small = RandomDescriptions.reasoning("[(?p :offers ?o) -> (?p rdf:type :seller)]")
                .withLimits(ReasoningLimits.DEFAULT.withSize(150));
        Follower follower = new Follower(small, ":card a :kind .", true);
        IntStream.range(0, 30).forEach(i -> follower.moveTo(providers(i, i + 2)));

        assertThatThrownBy(() -> IntStream.range(1, 30).forEach(i -> follower.moveTo(providers(0, i))))
                .hasMessageContaining(ReasoningLimits.SIZE);

        List<Tag> registered = List.copyOf(follower.tags);
        Conclusions recovered = follower.moveTo(registered.subList(registered.size() - 6, registered.size()));
        assertThat(recovered.descriptions().size()).isEqualTo(2);
        assertThat(triples(recovered, Triple.ANY)).isEqualTo(triples(follower.wholeRun(), Triple.ANY));
    }
}
