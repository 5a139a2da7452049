// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.client.TestShop.NS;
import static io.tagbahn.client.TestShop.ontology;
import static io.tagbahn.client.TestShop.ports;
import static io.tagbahn.client.TestShop.utf8;
import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.HostRejected;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.client.calls.RetryConfig;
import io.tagbahn.client.calls.SpreadConfig;
import io.tagbahn.model.ChangeOptions;
import io.tagbahn.model.ChangeVerdict;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceChange;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.apache.jena.graph.Graph;
import org.apache.jena.rdf.model.Model;
import org.apache.jena.rdf.model.ModelFactory;
import org.apache.jena.reasoner.Reasoner;
import org.apache.jena.reasoner.ReasonerRegistry;
import org.apache.jena.reasoner.rulesys.GenericRuleReasoner;
import org.apache.jena.reasoner.rulesys.Rule;
import org.apache.jena.sparql.exec.QueryExec;
import org.apache.jena.vocabulary.RDF;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Providers are deployed, redescribed, drained and removed on five nodes with two replicas, while nodes crash. The reference
 * is bare Jena on the ontology and one host's description, and the {@link SelectorOracle} on all running descriptions for a query with a limit.
 * Random hosts of that query also refuse their calls, which must then follow ARQ's order.
 * Run other seeds with {@code -Ddescriptions.seed=N}.
 */
@Tag("extended")
class DescriptionAgreementTest {

    private static final long SEED = Long.getLong("descriptions.seed", 1);
    private static final int NODES = 5;
    private static final int DEPLOYS_PER_ROUND = 6;

    /** This host gets a new description in every round, and each qualifies for every selection. */
    private static final int CHANGING_PORT = 1;

    /** The statement that excludes this host is missing in every other round, as if its home were slow. */
    private static final int SUSPENDED_PORT = 2;

    private static final OntologyFile SHOP = ontology("""
            :euro-offer owl:equivalentClass [ a owl:Restriction ; owl:onProperty :currency ; owl:hasValue :EUR ] .
            :euro-payment owl:equivalentClass [ owl:intersectionOf
                (:payment [ a owl:Restriction ; owl:onProperty :offers ; owl:someValuesFrom :euro-offer ]) ] .
            :currency rdfs:subPropertyOf :unit .
            """);

    private static final String RULE = TestShop.fact("""
            [(?p :settlementDays ?days) le(?days, 2) (?p :offers ?offer) (?offer rdf:type :offer)
                noValue(?offer :surcharge) noValue(?p :suspended) -> (?p rdf:type :fast-payment)]
            [(?p :takes ?currency) <- (?p :offers ?offer) (?offer :currency ?currency)]
            """);

    private static final String SELECT = "PREFIX : <" + NS + "> SELECT ?provider ";

    /** The value of {@code ?days} in every query. */
    private static final int DAYS = 2;

    private static final String UNDER_RDFS = """
            { ?provider a :payment ; :settlementDays ?d ; :offers ?offer . ?offer :unit [] OPTIONAL { ?offer :surcharge ?extra }
              FILTER (?d <= ?days || !BOUND(?extra)) }""";
    private static final String UNDER_OWL =
            "{ ?provider :offers/a :euro-offer ; :needs?/a :card ; :settlementDays ?d FILTER (?d <= ?days) }";
    private static final String UNDER_RULES = """
            { ?provider :settlementDays ?d FILTER (?d <= ?days)
              FILTER NOT EXISTS { ?provider :suspended true } FILTER NOT EXISTS { ?provider :takes :USD } }""";
    private static final String CHEAPEST = """
            { ?provider a :payment ; :settlementDays ?d ; :offers/:fee ?fee FILTER (?d <= ?days) }
            ORDER BY ?fee LIMIT 2""";

    /** The descriptions of the hosts that can take calls, by port. */
    private final Map<Integer, String> descriptions = new TreeMap<>();

    private final List<Selection> selections = new ArrayList<>();
    private final List<Runnable> failoverChecks = new ArrayList<>();
    private final Set<Integer> running = new TreeSet<>();
    private final Set<Integer> drained = new TreeSet<>();
    private final Random random = new Random(SEED);
    private TestCluster cluster;
    private RegistryClient writer;
    private int lastPort = SUSPENDED_PORT;
    private long generation;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        cluster = new TestCluster(folder, NODES, Map.of("cluster.replicas", "2"));
        writer = RegistryClient.connect(cluster.direct());
    }

    @AfterEach
    void stop() throws IOException {
        writer.close();
        cluster.close();
    }

    @Test
    void callsGoToTheHostsWhoseOwnDescriptionsQualify() {
        run(SEED, 2);
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void callsGoToTheSameHostsInLongerHistories(int offset) {
        run(SEED + offset, 4);
    }

    private void run(long seed, int rounds) {
        random.setSeed(seed);
        // A grace period would hide a host that the copy has lost.
        try (RegistryClient reader = RegistryClient.connect(
                cluster.direct().withKept(KeptConfig.defaults().withRefillTime(Duration.ZERO)))) {
            retry(() -> writer.ontologies().put(SHOP));
            select(reader, seed, "payment", Reasoning.rdfs(), ReasonerRegistry.getRDFSReasoner(), UNDER_RDFS, CHEAPEST);
            select(reader, seed, "euro-payment", Reasoning.owl(), ReasonerRegistry.getOWLMicroReasoner(), UNDER_OWL);
            select(
                    reader,
                    seed,
                    "fast-payment",
                    Reasoning.rules("fast.rules", utf8(RULE)),
                    new GenericRuleReasoner(Rule.parseRules(RULE)),
                    UNDER_RULES);
            for (int round = 0; round < rounds; round++) {
                List<Runnable> steps = planRound();
                boolean isWhole = round % 2 == 1;
                steps.add(() -> describe(
                        SUSPENDED_PORT,
                        ":acme a :checkout ; :settlementDays 1 ; :offers [ a :offer ] ; :suspended true .",
                        tag -> isWhole || !tag.contains("suspended")));
                if (round % 2 == 1) {
                    steps.add(() -> cluster.restart(List.of(random.nextInt(NODES))));
                }
                Collections.shuffle(steps, random);
                whileCalling(() -> {
                    steps.forEach(Runnable::run);
                    selections.forEach(Selection::awaitAgreement);
                });
                failoverChecks.forEach(Runnable::run);
                if (round % 2 == 1) {
                    checkDrains(seed);
                }
            }
        } finally {
            selections.forEach(selection -> selection.caller.close());
        }
    }

    private void select(
            RegistryClient reader, long seed, String concept, Reasoning reasoning, Reasoner bare, String... patterns) {
        MatchQuery query = MatchQuery.parse(NS + concept);
        SemanticIndex index = await().ignoreExceptionsInstanceOf(RegistryException.class)
                .until(() -> SemanticIndex.over(reader, reasoning.withTags()), Objects::nonNull);
        CallerConfig config =
                CallerConfig.defaults().withSpread(SpreadConfig.defaults().withKeepWhenEmpty(Duration.ZERO));
        SemanticCopy copy = SemanticCopy.of(reader, reasoning.withTags());
        selections.add(new Selection(
                "seed " + seed + ", " + concept,
                data -> ModelFactory.createInfModel(bare, data)
                        .contains(data.createResource(NS + "acme"), RDF.type, data.createResource(NS + concept)),
                Optional.empty(),
                Caller.of(copy, query, config),
                () -> index.discover(query)));
        for (String where : patterns) {
            SparqlSelector selector = SparqlSelector.parse(SELECT + where).with("days", DAYS);
            selections.add(new Selection(
                    "seed " + seed + ", " + selector,
                    data -> selectWithArq(where, bare, data).contains(NS + "acme"),
                    where.contains("LIMIT") ? Optional.of(() -> cheapest(2)) : Optional.empty(),
                    Caller.of(copy, selector, config),
                    () -> index.select(selector)));
            if (where.equals(CHEAPEST)) {
                failoverChecks.add(() -> checkFailover(seed, copy, selector));
            }
        }
    }

    /** A call must end at the best provider that has a working host, and fail only if neither a selected one nor a backup has any. */
    private void checkFailover(long seed, SemanticCopy copy, SparqlSelector selector) {
        List<Integer> ranked = cheapest(12);
        List<String> versions =
                ranked.stream().map(descriptions::get).distinct().toList();
        ToIntFunction<Integer> tierOf = port -> Math.max(1, versions.indexOf(descriptions.get(port)));
        Random faults = new Random(seed + generation);
        // Breakers would remember the hosts that failed in earlier trials.
        try (Caller caller = Caller.of(copy, selector, CallerConfig.unguarded().withRetry(RetryConfig.defaults()))) {
            retry(() -> assertThat(attempts(caller, ranked)).as("seed %d", seed).hasSameElementsAs(ranked));
            for (int trial = 0; trial < 30; trial++) {
                List<Integer> failing =
                        ranked.stream().filter(port -> faults.nextInt(3) > 0).toList();
                List<Integer> tried = attempts(caller, failing);
                assertThat(tried).as("seed %d", seed).isSubsetOf(ranked);
                ranked.stream()
                        .filter(port -> !failing.contains(port))
                        .findFirst()
                        .ifPresent(best -> assertThat(tried)
                                .as("seed %d: %s without %s", seed, ranked, failing)
                                .filteredOn(port -> !failing.contains(port))
                                .map(tierOf::applyAsInt)
                                .containsExactly(tierOf.applyAsInt(best)));
            }
        }
    }

    private static List<Integer> attempts(Caller caller, List<Integer> failing) {
        List<Integer> tried = new ArrayList<>();
        return caller.callAsync(PATIENCE, Idempotency.IDEMPOTENT, host -> {
                    int port = host.instance().port();
                    tried.add(port);
                    if (failing.contains(port)) {
                        throw port % 2 == 0 ? new NotSent("refused") : new HostRejected("429");
                    }
                    return CompletableFuture.completedFuture(port);
                })
                .handle((port, error) -> tried)
                .toCompletableFuture()
                .join();
    }

    private static List<String> selectWithArq(String where, Reasoner bare, Model data) {
        try (QueryExec execution = QueryExec.graph(bare.bind(data.getGraph()))
                .query(SELECT + where.replace("?days", Integer.toString(DAYS)))
                .build()) {
            return execution.select().stream()
                    .map(row -> row.get("provider").toString())
                    .toList();
        }
    }

    /** Returns the ports of the versions that {@link #CHEAPEST} ranks first. */
    private List<Integer> cheapest(int versions) {
        List<SelectorOracle.Host> hosts = descriptions.entrySet().stream()
                .map(host -> new SelectorOracle.Host(
                        host.getKey(), "acme", /* hasDescription= */ true, graphOf(utf8(host.getValue()))))
                .toList();
        Map<Integer, Double> fees = new SelectorOracle(graphOf(SHOP.document()))
                .judge(hosts, Set.of())
                .fees(CHEAPEST.substring(0, CHEAPEST.indexOf("ORDER BY")).replace("?days", Integer.toString(DAYS)));
        return fees.values().stream()
                .distinct()
                .sorted()
                .limit(versions)
                .flatMap(fee -> fees.keySet().stream().filter(port -> fee.equals(fees.get(port))))
                .toList();
    }

    private static Graph graphOf(byte[] turtle) {
        return SelectorOracle.parse(new String(turtle, StandardCharsets.UTF_8));
    }

    private static Model withShop(String turtle) {
        return ModelFactory.createDefaultModel()
                .read(new ByteArrayInputStream(SHOP.document()), NS, "TTL")
                .read(new ByteArrayInputStream(utf8(turtle)), NS, "TTL");
    }

    /**
     * Asks to drain all hosts of each selection, and all but one of them. Once the reports have arrived, the registry must name as many
     * stranded callers as the reference does. A conditional drain is then applied, and the callers must follow it.
     */
    private void checkDrains(long seed) {
        // A node that crashes loses its last reports. This change makes every caller report again without waiting for a
        // minute.
        changeBetweenQualifyingDescriptions();
        selections.forEach(Selection::awaitAgreement);
        Set<List<Integer>> drains = new LinkedHashSet<>();
        for (Selection selection : selections) {
            List<Integer> hosts = selection.qualifying();
            int spared = hosts.get(random.nextInt(hosts.size()));
            drains.add(hosts);
            drains.add(hosts.stream().filter(port -> port != spared).toList());
        }
        drains.remove(List.<Integer>of());
        retry(() -> drains.forEach(ports -> {
            long stranded = selections.stream()
                    .filter(selection -> ports.containsAll(selection.qualifying()))
                    .count();
            ChangeVerdict verdict = drainIfSafe(ports, /* isDryRun= */ true);
            assertThat(verdict.strandedCallers())
                    .as("seed %d, drain of %s", seed, ports)
                    .hasSize((int) stranded);
            assertThat(verdict.isSafe())
                    .as("seed %d, drain of %s: %s", seed, ports, verdict)
                    .isEqualTo(stranded == 0);
        }));

        int port = List.copyOf(running).get(random.nextInt(running.size()));
        retire(port);
        drained.add(port);
        retry(() ->
                assertThat(drainIfSafe(List.of(port), /* isDryRun= */ false)).matches(ChangeVerdict::isSafe));
        selections.forEach(Selection::awaitAgreement);
    }

    /** Accepts the gaps that the crashes leave in the record of callers. */
    private ChangeVerdict drainIfSafe(List<Integer> ports, boolean isDryRun) {
        InstanceChange change = new InstanceChange(
                ports.stream().map(port -> instance(port).id()).toList(),
                new InstanceChange.SetStatus(InstanceStatus.DRAINING, Optional.empty()),
                new ChangeOptions(isDryRun, true, Optional.empty(), Set.of(), true));
        return writer.inventory().change(change, PATIENCE);
    }

    private void whileCalling(Runnable changes) {
        CompletableFuture<Void> changing = CompletableFuture.runAsync(changes, task -> new Thread(task).start());
        await().pollInSameThread().forever().until(() -> {
            selections.forEach(Selection::checkCalls);
            return changing.isDone();
        });
        changing.join();
    }

    private List<Runnable> planRound() {
        List<Runnable> steps = new ArrayList<>();
        steps.add(this::changeBetweenQualifyingDescriptions);
        drained.forEach(port -> steps.add(() -> remove(port)));
        for (int port : running) {
            switch (random.nextInt(6)) {
                case 0 -> steps.add(() -> drain(port));
                case 1 -> steps.add(() -> remove(port));
                default -> steps.add(() -> describe(port, randomDescription()));
            }
        }
        for (int i = 0; i < DEPLOYS_PER_ROUND; i++) {
            int port = ++lastPort;
            running.add(port);
            steps.add(() -> describe(port, randomDescription()));
        }
        return steps;
    }

    private void changeBetweenQualifyingDescriptions() {
        describe(
                CHANGING_PORT,
                ":acme a :card ; :settlementDays 1 ; :offers [ a :offer ; :currency :EUR ; :fee " + generation
                        + " ] .");
        assertThat(selections).allMatch(selection -> selection.qualifying().contains(CHANGING_PORT));
    }

    /** All hosts are versions of one provider, and some are replicas of each other. Only replicas have the same fee. Some name their offer. */
    private String randomDescription() {
        String turtle =
                ":acme a %s ; :settlementDays %s %s ; :offers OFFER . OFFER a :offer ; :currency %s %s ; :fee FEE ."
                        .formatted(
                                oneOf(":card", ":payment", ":checkout ; :needs [ a :card ]"),
                                oneOf("1", "1", "5"),
                                oneOf("", "", "; :suspended true"),
                                oneOf(":EUR", ":USD"),
                                oneOf("", "", "; :surcharge 1"))
                        .replace("OFFER", oneOf("_:offer", ":standard-offer"));
        return turtle.replace("FEE", Integer.toString(turtle.hashCode()));
    }

    private String oneOf(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private void describe(int port, String turtle) {
        describe(port, turtle, tag -> true);
    }

    private void describe(int port, String turtle, Predicate<String> isSent) {
        descriptions.put(port, turtle);
        Model data = withShop(turtle);
        selections.forEach(selection -> selection.expect(port, selection.reference.test(data)));
        RegisterRequest request = new RegisterRequest(
                instance(port),
                Description.read("acme.ttl", utf8(turtle)).tags().stream()
                        .filter(tag -> isSent.test(tag.spelling()))
                        .toList(),
                Optional.of(Duration.ofHours(1)),
                RegisterMode.REPLACE,
                OptionalLong.of(++generation));
        retry(() -> writer.advertise(request));
    }

    private void drain(int port) {
        retire(port);
        drained.add(port);
        retry(() -> writer.setStatus(instance(port).id(), InstanceStatus.DRAINING, "a deploy"));
    }

    private void remove(int port) {
        retire(port);
        drained.remove(port);
        retry(() -> writer.deregister(new LeaseRef(instance(port).id(), generation)));
    }

    private void retire(int port) {
        running.remove(port);
        descriptions.remove(port);
        selections.forEach(selection -> selection.expect(port, false));
    }

    private static Instance instance(int port) {
        return SimulatedClient.instance("pay", port);
    }

    private static void retry(ThrowingRunnable step) {
        await().dontCatchUncaughtExceptions()
                .ignoreExceptionsInstanceOf(RegistryException.class)
                .untilAsserted(step);
    }

    /** One question, asked through a caller and an index, and the hosts that the reference expects for it. */
    private static final class Selection {
        private final String name;
        private final Predicate<Model> reference;
        private final Optional<Supplier<List<Integer>>> withinLimit;
        private final Caller caller;
        private final Supplier<SemanticAnswer> lookup;
        private final Set<Integer> qualifying = new TreeSet<>();
        private final Set<Integer> everQualified = new TreeSet<>();

        /** The hosts that were selected at the end of the last round, and have qualified ever since. */
        private final Set<Integer> steady = new TreeSet<>();

        /**
         * @param reference decides from the ontology and one description, without any of Tagbahn's code
         * @param withinLimit for a query with a limit, returns those of the qualifying hosts that get the calls
         */
        Selection(
                String name,
                Predicate<Model> reference,
                Optional<Supplier<List<Integer>>> withinLimit,
                Caller caller,
                Supplier<SemanticAnswer> lookup) {
            this.name = name;
            this.reference = reference;
            this.withinLimit = withinLimit;
            this.caller = caller;
            this.lookup = lookup;
        }

        /** Called before the change is sent. */
        synchronized void expect(int port, boolean qualifies) {
            if (qualifies) {
                qualifying.add(port);
                everQualified.add(port);
            } else {
                qualifying.remove(port);
                steady.remove(port);
            }
        }

        synchronized List<Integer> qualifying() {
            return List.copyOf(qualifying);
        }

        private List<Integer> callable() {
            return caller.hosts().stream()
                    .map(host -> host.instance().port())
                    .sorted()
                    .toList();
        }

        synchronized void checkCalls() {
            List<Integer> callable = callable();
            assertThat(callable)
                    .as("%s: only hosts that have qualified get calls", name)
                    .isSubsetOf(everQualified);
            if (withinLimit.isEmpty()) {
                assertThat(steady)
                        .as("%s: hosts that keep qualifying keep their calls", name)
                        .isSubsetOf(callable);
            }
            if (!steady.isEmpty()) {
                int called = caller.call(
                        PATIENCE,
                        Idempotency.IDEMPOTENT,
                        host -> host.instance().port());
                assertThat(everQualified).as(name).contains(called);
            }
        }

        void awaitAgreement() {
            List<Integer> expected = withinLimit.orElse(this::qualifying).get();
            retry(() -> assertThat(callable()).as("%s, caller", name).containsExactlyInAnyOrderElementsOf(expected));
            retry(() -> assertThat(ports(lookup.get()))
                    .as("%s, index", name)
                    .containsExactlyInAnyOrderElementsOf(expected));
            synchronized (this) {
                steady.addAll(qualifying);
            }
        }
    }
}
