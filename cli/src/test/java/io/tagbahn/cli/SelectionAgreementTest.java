// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static io.tagbahn.client.calls.Idempotency.IDEMPOTENT;
import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import io.tagbahn.cli.RandomMarket.Host;
import io.tagbahn.cli.RandomMarket.Question;
import io.tagbahn.cli.SelectingClients.Answer;
import io.tagbahn.cli.SelectingClients.Pick;
import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.client.OntologyFile;
import io.tagbahn.client.ProviderRow;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SelectorTrial;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.NoHosts;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.client.calls.RetryConfig;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyReader;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.RegistryCluster;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every way to select gives what a {@link Caller} picks, while providers change and nodes crash and return. Each way
 * is asked once. Only the caller is asked again, because nothing tells when a change has reached its copy.
 */
@Tag("extended")
final class SelectionAgreementTest {

    private static final long SEED = Long.getLong("agreement.seed", 1);
    private static final int SELECTIONS = Integer.getInteger("agreement.selections", 100);
    private static final int SELECTIONS_PER_ROUND = 20;
    private static final int CHANGES_PER_ROUND = 6;

    /** In each period, one node is down for the middle half. */
    private static final int CRASH_PERIOD = Math.min(SELECTIONS, 1_000);

    private static final int NODES = 5;
    private static final Namespace OWN = new Namespace("team");
    private static final List<Namespace> FALLBACKS = List.of(new Namespace("shared"), Namespace.DEFAULT);

    private static final CallerConfig EVERY_HOST = CallerConfig.unguarded()
            .withTimeout(PATIENCE)
            .withRetry(RetryConfig.defaults()
                    .withAttemptsMax(RandomMarket.HOSTS_MAX)
                    .withBackoff(Duration.ofMillis(1), Duration.ofMillis(1))
                    .withBudget(1, 100_000));

    private final Random random = new Random(SEED);
    private final List<Ontology> ontologies =
            List.of(new OntologyReader().read(RandomMarket.TAXONOMY).ontology());
    private final Map<SparqlSelector, Caller> callers = new HashMap<>();
    private final Map<String, Integer> counts = new TreeMap<>();

    @TempDir
    private Path folder;

    private RegistryCluster cluster;
    private RegistryClient providers;
    private RegistryClient consumer;
    private SelectingClients clients;
    private RandomMarket market;

    @BeforeEach
    void start() throws IOException, InterruptedException {
        cluster = RegistryCluster.start(folder, NODES, Map.of("http.listen", "127.0.0.1:0", "sparql.copy-age", "50ms"));
        providers = TestClients.connect(cluster.addresses());
        providers.ontologies().put(OntologyFile.read(ontologies.getFirst().iri(), RandomMarket.TAXONOMY));
        providers.namespaces().put(new NamespaceInfo(FALLBACKS.getFirst(), List.of()));
        providers.namespaces().put(new NamespaceInfo(OWN, FALLBACKS));
        consumer = RegistryClient.connect(
                TestClients.config().withRegistries(cluster.addresses()).withNamespace(OWN));
        clients = new SelectingClients(folder, cluster.addresses(), OWN);
        market = new RandomMarket(
                random,
                folder,
                Stream.concat(Stream.of(OWN), FALLBACKS.stream())
                        .map(providers::inNamespace)
                        .toList());
    }

    @AfterEach
    void stop() {
        clients.close();
        callers.values().forEach(Caller::close);
        consumer.close();
        providers.close();
        cluster.close();
    }

    @Test
    void seededSelectionsAgree() throws Exception {
        for (int i = 0; i < SELECTIONS; i++) {
            int victim = i / CRASH_PERIOD % NODES;
            if (i % CRASH_PERIOD == CRASH_PERIOD / 4) {
                cluster.kill(victim);
            } else if (i % CRASH_PERIOD == CRASH_PERIOD * 3 / 4) {
                cluster.start(victim);
            }
            if (i % SELECTIONS_PER_ROUND == 0) {
                for (int change = 0; change < CHANGES_PER_ROUND; change++) {
                    market.change();
                }
                awaitNewSnapshots();
            }
            Question question = market.question();
            try {
                compare(question);
            } catch (Exception | AssertionError e) {
                throw new AssertionError("seed " + SEED + ", selection " + i + ": " + question, e);
            }
        }

        System.out.println(SELECTIONS + " selections with seed " + SEED + ": " + counts);
        assertThat(counts).containsKeys("empty", "from a fallback", "with backups", "one host", "several hosts");
        assertThat(counts.getOrDefault("unmarked answers while a node is down", 0))
                .isGreaterThan(SELECTIONS);
    }

    /** A selection without a result searches every namespace, and has the age of the oldest snapshot. */
    private void awaitNewSnapshots() {
        long changedNanos = System.nanoTime();
        Question nothing = new Question("SELECT ?provider { ?provider a <urn:nothing> }", false, Map.of());
        for (Node node : cluster.nodes()) {
            await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(10)).untilAsserted(() -> {
                long millis = Duration.ofNanos(System.nanoTime() - changedNanos).toMillis();
                HttpResponse<String> response = SelectingClients.post(node, OWN, nothing);
                assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
                assertThat(JsonParser.parseString(response.body())
                                .getAsJsonObject()
                                .get("ageMillis")
                                .getAsLong())
                        .isLessThan(millis);
            });
        }
    }

    private void compare(Question question) throws Exception {
        List<Node> nodes = cluster.nodes();
        Map<String, Answer> answers = new LinkedHashMap<>();
        answers.put("HTTP", clients.overHttp(nodes.get(random.nextInt(nodes.size())), question));
        answers.put("Thrift", clients.overThrift(nodes.get(random.nextInt(nodes.size())), question));
        answers.put("Python", clients.fromPython(question));
        answers.put("Node.js", clients.fromNodeJs(question));
        Answer listed = discover(question, Stream.of("--registry=" + cluster.addresses(), "--namespace=" + OWN));

        // Files have no statuses and no namespaces, so each namespace gets a trial with its serving hosts.
        SparqlSelector selector = question.selector();
        List<List<Host>> namespaces = market.servingHosts();
        int searched = 0;
        SelectorTrial trial = trial(selector, namespaces.getFirst());
        while (trial.selected().isEmpty() && ++searched < namespaces.size()) {
            trial = trial(selector, namespaces.get(searched));
        }
        List<Map<String, String>> selected = textsOf(trial.selected());
        List<Map<String, String>> backups = textsOf(trial.backups());
        List<Host> hosts = namespaces.get(searched % namespaces.size());
        if (!hosts.isEmpty()) {
            Stream<String> files = hosts.stream().map(host -> "--description=" + host.file());
            Answer tried = discover(question, Stream.concat(Stream.of("--ontology=" + RandomMarket.TAXONOMY), files));
            assertThat(rowsOf(firstChoice(tried, question))).as("the files").hasSameElementsAs(selected);
        }

        Caller caller =
                callers.computeIfAbsent(question.unbound(), unbound -> Caller.of(consumer, unbound, EVERY_HOST));
        Runnable check = () -> {
            List<Pick> attempts = attempts(caller, selector);
            List<Pick> first = attempts.stream()
                    .takeWhile(pick -> selected.contains(pick.row()))
                    .toList();
            List<Pick> later = attempts.subList(first.size(), attempts.size());
            assertThat(rowsOf(first)).as("the caller and the trial").hasSameElementsAs(selected);
            assertSameOrder("the trial", backups, rowsOf(later), question);
            answers.forEach((way, answer) -> {
                if (!answer.isDegraded()) {
                    assertThat(answer.selected()).as(way).containsExactlyInAnyOrderElementsOf(first);
                    assertThat(answer.backups()).as(way).containsExactlyInAnyOrderElementsOf(later);
                    assertSameOrder(way, rowsOf(answer.backups()), rowsOf(later), question);
                }
            });
            if (!listed.isDegraded()) {
                assertThat(firstChoice(listed, question)).as("the command").containsExactlyInAnyOrderElementsOf(first);
            }
            count(first.isEmpty() ? "empty" : first.size() == 1 ? "one host" : "several hosts");
        };
        try {
            check.run();
        } catch (AssertionError _) {
            count("waits for the caller");
            await().untilAsserted(check::run);
        }

        count(searched > 0 && !selected.isEmpty() ? "from a fallback" : "without a fallback");
        count(backups.isEmpty() ? "without backups" : "with backups");
        String state = nodes.size() < NODES ? " while a node is down" : "";
        Stream.concat(answers.values().stream(), Stream.of(listed))
                .forEach(answer -> count((answer.isDegraded() ? "marked" : "unmarked") + " answers" + state));
    }

    private void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }

    private SelectorTrial trial(SparqlSelector selector, List<Host> hosts) {
        return SelectorTrial.run(
                selector, ontologies, hosts.stream().map(Host::description).toList());
    }

    /** Returns the hosts that a call tries if every one of them refuses it. */
    private static List<Pick> attempts(Caller caller, SparqlSelector selector) {
        List<Pick> picks = new ArrayList<>();
        try {
            return caller.call(selector, IDEMPOTENT, host -> {
                Pick pick = new Pick(host.row().texts(), host.instance().port());
                if (picks.contains(pick)) {
                    return picks;
                }
                picks.add(pick);
                throw new NotSent("refused");
            });
        } catch (NoHosts | NotSent _) {
            return picks;
        }
    }

    private Answer discover(Question question, Stream<String> source) throws IOException {
        Path query = Files.writeString(folder.resolve("query.rq"), question.query());
        List<String> line = new ArrayList<>(List.of("discover", "--json", "--sparql=" + query));
        source.forEach(line::add);
        question.turtle().forEach((name, term) -> line.add("--bind=" + name + "=" + term));
        if (question.withTies()) {
            line.add("--with-ties");
        }
        Outcome outcome = TestingRun.of(line.toArray(String[]::new));
        assertThat(outcome.exitCode()).as(outcome.err()).isIn(0, 1);
        return SelectingClients.answerOf(outcome.json(), "matches");
    }

    /** For {@code ORDER BY} without {@code LIMIT}, the command lists all providers, and a caller takes the first. */
    private static List<Pick> firstChoice(Answer listing, Question question) {
        List<Pick> all = listing.selected();
        return question.query().contains("ORDER BY") && !question.query().contains("LIMIT")
                ? all.stream()
                        .filter(pick -> pick.row().equals(all.getFirst().row()))
                        .toList()
                : all;
    }

    /** With ties, a caller tries the backups with equal sort keys in any order. */
    private static void assertSameOrder(
            String way, List<Map<String, String>> actual, List<Map<String, String>> called, Question question) {
        assertThat(actual).as(way).hasSameElementsAs(called);
        assertThat(ranksOf(actual, question)).as(way).isEqualTo(ranksOf(called, question));
    }

    private static List<Map<String, String>> ranksOf(List<Map<String, String>> rows, Question question) {
        List<Map<String, String>> ranks = new ArrayList<>();
        for (Map<String, String> row : rows) {
            Map<String, String> rank = new TreeMap<>(row);
            rank.keySet().removeIf(name -> question.withTies() && name.equals("provider"));
            if (ranks.isEmpty() || !ranks.getLast().equals(rank)) {
                ranks.add(rank);
            }
        }
        return ranks;
    }

    private static List<Map<String, String>> rowsOf(List<Pick> picks) {
        return picks.stream().map(Pick::row).toList();
    }

    private static List<Map<String, String>> textsOf(List<ProviderRow> rows) {
        return rows.stream().map(ProviderRow::texts).toList();
    }
}
