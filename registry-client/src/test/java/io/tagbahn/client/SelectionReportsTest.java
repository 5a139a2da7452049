// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.client.TestShop.NS;
import static io.tagbahn.client.TestShop.ontology;
import static io.tagbahn.client.TestShop.utf8;
import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.internal.inference.mirror.OntologyMirror;
import io.tagbahn.model.CallerRow;
import io.tagbahn.model.CallersQuery;
import io.tagbahn.model.ChangeOptions;
import io.tagbahn.model.ChangeVerdict;
import io.tagbahn.model.InstanceChange;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.OntologyImpact;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.description.JudgedDescriptions;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.local.JudgedCounts;
import io.tagbahn.semantics.internal.local.PersistentMap;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the registry knows about callers that infer. Each test has a namespace of its own on two shared nodes. */
@Tag("extended")
final class SelectionReportsTest {

    private static final Reasoning FAST = TestShop.rules("").withTags();
    private static final MatchQuery FAST_PAYMENT = MatchQuery.parse("fast-payment");
    private static final SparqlSelector FASTEST = SparqlSelector.parse(
            "fastest.rq",
            ("PREFIX : <" + NS + ">"
                            + " SELECT ?provider { ?provider :settlementDays ?d FILTER (?d <= ?days) } ORDER BY ?d LIMIT 1")
                    .getBytes(StandardCharsets.UTF_8));
    private static final ChangeOptions DRY_RUN = new ChangeOptions(true, true, Optional.empty(), Set.of(), false);

    private static TestCluster cluster;
    private static RegistryClient admin;
    private static int namespaces;

    private Namespace namespace;
    private RegistryClient operator;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        cluster = new TestCluster(folder, 2, Map.of());
        admin = RegistryClient.connect(cluster.direct());
        admin.ontologies().put(ontology(""));
    }

    @AfterAll
    static void stop() throws IOException {
        admin.close();
        cluster.close();
    }

    @BeforeEach
    void useNewNamespace() {
        useNewNamespace(List.of());
    }

    private void useNewNamespace(List<Namespace> fallback) {
        namespace = new Namespace("team-" + namespaces++);
        admin.namespaces().put(new NamespaceInfo(namespace, fallback, OptionalInt.empty()));
        operator = admin.inNamespace(namespace);
    }

    @Test
    void shortJobCountsAndItsNextRunReplacesItsReportOnAnyNode() {
        Registration first = deploy("acme", 1, 1);
        Registration slow = deploy("slow", 2, 9);
        runJob(0, index -> index.discover(FAST_PAYMENT));

        assertThat(drain(slow).isSafe()).isTrue();
        assertThat(drain(first).strandedCallers()).extracting(CallerRow::query).containsExactly("fast-payment");
        assertThat(doubts(first)).isEmpty();

        Registration second = deploy("debit", 3, 2);
        assertThat(doubts(first)).contains("checkout has not yet judged the description of " + second.id());

        runJob(1, index -> index.discover(FAST_PAYMENT.limitedTo(1)));
        assertThat(drain(first).isSafe()).isTrue();
        assertThat(drain(first, second).isSafe()).isFalse();
        assertThat(callers())
                .singleElement()
                .matches(CallerRow::infers)
                .extracting(CallerRow::services)
                .isEqualTo(List.of("acme", "debit"));
    }

    @Test
    void drainSparesTheLastHostWhoseOwnPlainTagsQualify() {
        String fast = TestShop.fact(":acme :settlementDays 1");
        String euro = TestShop.fact(":acme :accepts :EUR");
        Registration both = deployPlain(1, fast, euro);
        Registration slow = deployPlain(2, TestShop.fact(":acme :settlementDays 9"), euro);
        Registration dollars = deployPlain(3, fast, TestShop.fact(":acme :accepts :USD"));
        SparqlSelector selector =
                TestShop.selector("{ ?provider :accepts :EUR ; :settlementDays ?d FILTER (?d <= 2) }");
        runJob(0, index -> assertThat(TestShop.ports(index.select(selector))).containsExactly(1));

        assertThat(drain(both).strandedCallers()).hasSize(1);
        assertThat(drain(slow, dollars).isSafe()).isTrue();

        Registration replica = deployPlain(4, fast, euro);
        assertThat(drain(both).isSafe()).isTrue();
        assertThat(drain(both, replica).isSafe()).isFalse();
    }

    @Test
    void drainSparesTheLastVersionWhoseOwnNamedOfferQualifies() {
        List<Registration> versions = Stream.of(1, 9)
                .map(fee -> operator.register(
                        SimulatedClient.instance("acme", fee),
                        Description.read("acme.ttl", utf8(":acme a :card ; :offers :offer . :offer :fee " + fee + " ."))
                                .tags()))
                .toList();
        runJob(0, index -> index.select(TestShop.selector("{ ?provider :offers/:fee ?fee FILTER (?fee <= 2) }")));

        assertThat(drain(versions.get(0)).isSafe()).isFalse();
        assertThat(drain(versions.get(1)).isSafe()).isTrue();
    }

    @Test
    void reportWithoutPatternsProtectsTheHostWhoseFactItMayRead() {
        Registration acme = deployPlain(1, TestShop.fact(":acme :via :bank"));
        Registration bank = deployFact("bank", ":bank :in :EU");
        Registration unrelated = deployFact("other", ":other :in :EU");
        var question = new SelectionReport.Question(1, 1, "--sparql eu.rq", "", Optional.empty());
        List<String> selected = List.of(
                io.tagbahn.model.Tag.parse(TestShop.fact(":acme a :card")).spelling());
        report(
                new SelectionReport(
                        question,
                        selected,
                        List.of(NS + "via", NS + "in", NS + "EU"),
                        new JudgedCounts().update(List.of(PersistentMap.empty()))),
                Duration.ZERO);

        assertThat(doubts(bank)).contains("checkout may lose its last host");
        assertThat(drain(unrelated).isSafe()).isTrue();
        assertThat(drain(acme).isSafe()).isFalse();
    }

    private Registration deployFact(String service, String fact) {
        return operator.register(
                SimulatedClient.instance(service, 9), List.of(io.tagbahn.model.Tag.parse(TestShop.fact(fact))));
    }

    @Test
    void lastHostThatChangedItsDescriptionSinceTheReportIsADoubt() {
        Registration first = deploy("acme", 1, 1);
        runJob(0, index -> index.discover(FAST_PAYMENT));
        first.close();
        Registration second = deploy("acme", 2, 2);
        Registration replica = deploy("acme", 3, 2);

        assertThat(drain(second).isSafe()).isTrue();
        assertThat(doubts(second, replica)).contains("has not yet judged", "the last instance of acme");
        assertThat(callers()).noneMatch(CallerRow::unmet);
    }

    @Test
    void selectorReportsTheProvidersBeyondItsLimitAndIsUnmetWithoutAny() {
        Registration[] hosts =
                IntStream.rangeClosed(1, 12).mapToObj(i -> deploy("acme", i, i)).toArray(Registration[]::new);
        runJob(0, index -> index.select(FASTEST.with("days", 20)));

        assertThat(drain(Arrays.copyOf(hosts, 11)).isSafe()).isTrue();
        assertThat(drain(hosts).strandedCallers())
                .extracting(CallerRow::query)
                .containsExactly("--sparql fastest.rq --bind days=…");

        Stream.of(hosts).forEach(Registration::close);
        runJob(1, index -> index.select(FASTEST.with("days", 20)));
        assertThat(unmet())
                .singleElement()
                .extracting(CallerRow::unavailableServices)
                .isEqualTo(List.of("acme"));

        deploy("debit", 13, 1);
        runJob(0, index -> index.select(FASTEST.with("days", 20)));
        assertThat(unmet()).isEmpty();
    }

    @Test
    void fallbackCountsOnceTheCallerHasJudgedItsDescription() {
        Registration shared = deploy("debit", 1, 2);
        RegistryClient base = operator;
        useNewNamespace(List.of(namespace));
        Registration own = deploy("acme", 2, 1);
        runJob(0, index -> index.discover(FAST_PAYMENT));
        assertThat(doubts(own)).contains(shared.id() + " in the fallback");

        operator = base;
        assertThat(drain(shared).isSafe()).isTrue();
        own.close();
        runJob(1, index -> index.discover(FAST_PAYMENT));
        assertThat(drain(shared).isSafe()).isFalse();
    }

    @Test
    void replicasOfACallerLetEveryStepOfRollingDeploysPass() {
        Deque<Registration> hosts = new ArrayDeque<>();
        IntStream.rangeClosed(1, 3).forEach(port -> hosts.add(deploy("acme-" + port, port, 1)));
        try (RegistryClient one = connect(0);
                RegistryClient other = connect(1);
                Caller first = Caller.of(SemanticCopy.of(one, FAST), FAST_PAYMENT);
                Caller second = Caller.of(SemanticCopy.of(other, FAST), FAST_PAYMENT)) {
            for (int port = 4; port <= 9; port++) {
                String service = "acme-" + port;
                hosts.add(deploy(service, port, 1));
                await().until(() -> first.hosts().size() == 4
                        && second.hosts().size() == 4
                        && callers().stream().anyMatch(row -> row.services().contains(service)));
                assertThat(drain(hosts.element()).isSafe())
                        .as("the drain after %s", service)
                        .isTrue();
                hosts.remove().close();
                assertThat(unmet()).isEmpty();
            }
            assertThat(callers()).hasSize(1);
            hosts.forEach(Registration::close);
            await().until(() -> unmet().size() == 1);
        }
    }

    @Test
    void reportThatIsCutKeepsTheProvidersThatCanTakeCalls() {
        String[] idle = IntStream.range(0, 300)
                .boxed()
                .flatMap(i -> Stream.of(TestShop.provider("idle" + i, 1)))
                .toArray(String[]::new);
        operator.register(
                SimulatedClient.instance("idle", 1).withWeight(0),
                io.tagbahn.model.Tag.parseAll("tags", List.of(idle)));
        Registration best = deploy("acme", 2, 2);
        Registration next = deploy("debit", 3, 3);
        runJob(0, index -> index.select(FASTEST.with("days", 5)));

        assertThat(drain(best).isSafe()).isTrue();
        assertThat(drain(best, next).isSafe()).isFalse();
    }

    @Test
    void valuesBeyondTheLimitsShareARowThatStillProtectsTheCaller() {
        Registration host = deploy("acme", 1, 2_100);
        runJob(0, index -> IntStream.rangeClosed(1, 2_100).forEach(days -> index.select(FASTEST.with("days", days))));

        assertThat(callers()).hasSizeLessThan(120);
        assertThat(drain(host).strandedCallers())
                .extracting(CallerRow::query)
                .containsExactly("--sparql fastest.rq (other values)");
    }

    @Test
    void manyPairsOfTermsProtectEachTermAndBlockNoUnrelatedChange() {
        int places = 80;
        int origins = places / 2; // the others are destinations, so that no pair recurs in reverse
        SparqlSelector selector = TestShop.selector("{ ?provider :settlementDays [] FILTER (?from != ?to) }");
        OntologyFile file = places(places);
        admin.ontologies().put(file);
        try {
            deploy("acme", 1, 1);
            runJob(
                    0,
                    index -> IntStream.range(0, origins * origins)
                            .forEach(pair -> index.select(selector.withTurtle("from", ":place" + pair / origins)
                                    .withTurtle("to", ":place" + (origins + pair % origins)))));

            assertThat(breakingChanges(places(places + 1))).isEmpty();
            assertThat(breakingChanges(places(places - 1)))
                    .anyMatch(summary -> summary.contains("depends on") && summary.contains("place" + (places - 1)));
        } finally {
            admin.ontologies().withForce().remove(file.iri());
        }
    }

    private static OntologyFile places(int count) {
        String turtle = IntStream.range(0, count)
                .mapToObj(place -> ":place" + place + " a owl:Class .")
                .collect(Collectors.joining("\n"));
        return new OntologyFile(new Iri("https://shop.example/places"), RdfFormat.TURTLE, utf8(turtle));
    }

    private static List<String> breakingChanges(OntologyFile file) {
        return admin.ontologies().put(file, DRY_RUN).impact().orElseThrow().changes().stream()
                .filter(OntologyImpact.Change::breaking)
                .map(OntologyImpact.Change::summary)
                .toList();
    }

    @Test
    void strandedCallerIsListedOnceHoweverManyValuesItHas() {
        Registration fast = deploy("acme", 1, 1);
        Registration slow = deploy("debit", 2, 50);
        runJob(0, index -> IntStream.rangeClosed(1, 150).forEach(days -> index.select(FASTEST.with("days", days))));

        assertThat(drain(fast, slow).strandedCallers()).singleElement().satisfies(row -> {
            assertThat(row.query()).isEqualTo("--sparql fastest.rq");
            assertThat(row.services()).containsExactly("acme", "debit");
        });
        assertThat(drain(fast, slow).omitted()).isZero();
    }

    @Test
    void editedQueryReplacesAVersionOnlyWhileThatIsOutOfUse() {
        Registration former = deploy("acme", 1, 9);
        Registration current = deploy("debit", 2, 1);
        reportFormerVersion(Duration.ofHours(3));
        runJob(1, index -> index.select(FASTEST.with("days", 2)));

        assertThat(drain(former).isSafe()).isTrue();
        assertThat(drain(current).isSafe()).isFalse();
        assertThat(callers()).flatExtracting(CallerRow::services).containsExactly("debit");

        reportFormerVersion(Duration.ofSeconds(30));
        assertThat(drain(former).isSafe()).isFalse();
        assertThat(drain(current).isSafe()).isFalse();
    }

    @Test
    void oldReportWithOtherValuesStillCountsAndTheRefusalGivesItsAge() {
        Registration former = deploy("acme", 1, 9);
        deploy("debit", 2, 1);
        report(1, "--bind days=:few", Duration.ofHours(3), List.of("acme"), List.of());
        runJob(1, index -> index.select(FASTEST.with("days", 3)));

        assertThat(doubts(former)).contains("checkout", "3h", "--callers-since").doesNotContain("Try again");
    }

    @Test
    void eachHiddenValueIsProtectedAndCanBeUnmetAlthoughAllShareOneRow() {
        Registration fast = deploy("acme", 1, 1);
        Registration slow = deploy("debit", 2, 9);
        Consumer<SemanticIndex> job =
                index -> Stream.of(2, 20).forEach(days -> index.select(FASTEST.with("days", days)));
        runJob(0, job);

        assertThat(drain(fast).isSafe()).isFalse();
        assertThat(drain(slow).isSafe()).isTrue();
        assertThat(callers()).extracting(CallerRow::query).containsExactly("--sparql fastest.rq --bind days=…");

        fast.close();
        runJob(1, job);
        runJob(1, index -> index.select(FASTEST.with("days", 20)));
        assertThat(unmet()).hasSize(1);
        assertThat(callers()).singleElement().matches(CallerRow::unmet);
    }

    @Test
    void idOfAHiddenValueDependsOnNothingThatAJobsNextRunLacks() {
        Registration host = deploy("acme", 1, 1);
        SparqlSelector selector = FASTEST.with("days", 2);
        var question = new SelectionReport.Question(
                idOfFastest(),
                SelectionReport.digest(selector.fingerprint()),
                "--sparql fastest.rq",
                "--bind days=…",
                Optional.empty());
        report(question, Duration.ofMinutes(5), List.of("acme"), List.of());
        deploy("giro", 2, 1);
        assertThat(drain(host).isSafe()).isFalse();

        runJob(1, index -> index.select(selector));

        assertThat(drain(host).isSafe()).isTrue();
    }

    @Test
    void iriIsReportedOnlyIfATagHasHadIt() {
        SparqlSelector accepting = SparqlSelector.parse(
                "accepting.rq",
                ("PREFIX : <" + NS + "> SELECT ?provider { ?provider :accepts ?currency }")
                        .getBytes(StandardCharsets.UTF_8));
        Registration host = deployPlain(1, TestShop.fact(":acme :accepts :XTS"));
        try (RegistryClient client = connect(0)) {
            SemanticIndex index = SemanticIndex.over(client, FAST);
            Stream.of(":XTS", ":alice").forEach(term -> index.select(accepting.withTurtle("currency", term)));
            await().untilAsserted(() -> assertThat(callers())
                    .extracting(CallerRow::query)
                    .containsExactly(
                            "--sparql accepting.rq --bind currency=:XTS", "--sparql accepting.rq --bind currency=…"));

            host.close();
            index.select(accepting.withTurtle("currency", ":XTS"));

            await().untilAsserted(() -> assertThat(unmet())
                    .extracting(CallerRow::query)
                    .containsExactly("--sparql accepting.rq --bind currency=:XTS"));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            --bind a=:EUR --bind b=0.25 --bind c=<urn:x> | --bind a=:EUR --bind b=… --bind c=<urn:x>
            --bind a=<mailto:ann@shop.example>           | --bind a=…
            --bind a="ann --bind b=:ann" --bind c=true   | --bind a=…
            --bind a="2027-01-05"^^xsd:date              | --bind a=…
            --bind a=<https://shop.example/ann…          | --bind a=…
            ann                                          | …
            """)
    void literalsOfAnEarlierClientAreHiddenAndStillProtected(String reported, String shown) {
        Registration host = deploy("acme", 1, 1);

        report(1, reported, Duration.ZERO, List.of("acme"), List.of());

        assertThat(callers()).extracting(CallerRow::query).containsExactly("--sparql fastest.rq " + shown);
        assertThat(drain(host).strandedCallers())
                .extracting(CallerRow::query)
                .containsExactly("--sparql fastest.rq " + shown);
    }

    private long idOfFastest() {
        try (RegistryClient client = connect(0)) {
            return SelectionReport.digest(
                    new OntologyMirror(client.runtime(), Optional.of(FAST)).identity() + " " + FASTEST.text());
        }
    }

    /** Reports that another version of fastest.rq has selected the service acme. */
    private void reportFormerVersion(Duration idle) {
        report(1, "--bind days=2", idle, List.of("acme"), List.of());
    }

    /** Reports as a process of an earlier release does. */
    private void report(
            long id, String values, Duration idle, List<String> selected, List<io.tagbahn.model.Tag> judged) {
        var question = new SelectionReport.Question(
                id, SelectionReport.digest(values), "--sparql fastest.rq", values, Optional.empty());
        report(question, idle, selected, judged);
    }

    private void report(
            SelectionReport.Question question,
            Duration idle,
            List<String> selected,
            List<io.tagbahn.model.Tag> judged) {
        List<String> descriptions = judged.stream()
                .flatMap(tag -> OwnedIri.subjectOf(tag.spelling()).stream())
                .map(OwnedIri::description)
                .distinct()
                .toList();
        JudgedDescriptions filter = new JudgedCounts().update(List.of(PersistentMap.setOf(descriptions)));
        report(new SelectionReport(question, selected, List.of(), filter), idle);
    }

    private void report(SelectionReport report, Duration idle) {
        var delivery =
                new SelectionReport.Delivery(report, List.of(new ServiceName("acme")), idle, OptionalLong.empty());
        try (RegistryClient client = connect(0)) {
            client.runtime()
                    .calls()
                    .read((node, context) -> node.inventory().report(delivery, context))
                    .join();
        }
    }

    private RegistryClient connect(int node) {
        return RegistryClient.connect(
                TestClients.patient(cluster.node(node)).withNamespace(namespace).withCaller("checkout"));
    }

    private void runJob(int node, Consumer<SemanticIndex> job) {
        try (RegistryClient client = connect(node)) {
            job.accept(SemanticIndex.over(client, FAST));
        }
    }

    private Registration deploy(String service, int port, int settlementDays) {
        return operator.register(SimulatedClient.instance(service, port), tagsOf(service, settlementDays));
    }

    private static List<io.tagbahn.model.Tag> tagsOf(String service, int settlementDays) {
        byte[] turtle = utf8(":" + service + " a :card ; :settlementDays " + settlementDays + " .");
        return Description.read("provider.ttl", turtle).tags();
    }

    private Registration deployPlain(int port, String... facts) {
        return operator.register(
                SimulatedClient.instance("acme", port),
                Stream.concat(Stream.of(TestShop.fact(":acme a :card")), Stream.of(facts))
                        .map(io.tagbahn.model.Tag::parse)
                        .toList());
    }

    private ChangeVerdict drain(Registration... hosts) {
        var action = new InstanceChange.SetStatus(InstanceStatus.DRAINING, Optional.empty());
        return operator.inventory()
                .change(
                        new InstanceChange(
                                Stream.of(hosts).map(Registration::id).toList(), action, DRY_RUN),
                        PATIENCE);
    }

    private String doubts(Registration... hosts) {
        return drain(hosts).doubts().stream().map(ChangeVerdict.Doubt::summary).collect(Collectors.joining());
    }

    private List<CallerRow> callers() {
        return operator.inventory().callers(CallersQuery.ALL).callers();
    }

    private List<CallerRow> unmet() {
        return operator.inventory()
                .callers(
                        new CallersQuery(Optional.empty(), Optional.empty(), OptionalLong.empty(), true, List.of(), 10))
                .callers();
    }
}
