// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import static io.tagbahn.client.calls.BusyCheckout.SHOP;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.OntologyFile;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Iri;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.server.node.RegistryCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Fills the namespace of a caller that runs in a process of its own, and prints how many tags fitted. {@code -Dcaller.heap=MiB} sets the
 * caller's heap, {@code -Dcaller.gc} its collector, and {@code -Dcaller.nodes} the number of nodes. Give those enough {@code -Dtest.heap}.
 * {@code -Dcaller.java} names another Java home, {@code -Dcaller.collectors} lists the collectors that are compared, and {@code
 * -Dcaller.hosts} sets the number of large hosts.
 */
@org.junit.jupiter.api.Tag("extended")
@Timeout(600)
@SuppressWarnings("NullAway.Init") // start() sets the fields
final class CallerHeapTest {

    private static final int NODES = Integer.getInteger("caller.nodes", 1);
    private static final String REMEDY = "-Xmx";

    /** A caller may wait this long before it reads a namespace again that was too large. */
    private static final Duration RETRY_MAX = Duration.ofMinutes(5);

    /** What another team registers. */
    enum Fill {
        STATEMENTS(50),
        LONG_TAGS(2),
        DESCRIPTIONS(500);

        /** The instances between two looks at a caller with 128 MiB. */
        private final int batch;

        Fill(int batch) {
            this.batch = batch;
        }

        List<Tag> tags(int id) {
            return switch (this) {
                case STATEMENTS ->
                    hundred(i -> "<urn:item:%d:%d> <urn:stock:in> <urn:bin:%d:%d>".formatted(id, i, id, i));
                case LONG_TAGS ->
                    hundred(i -> "<urn:item:%d:%d:%s> <urn:stock:note> \"\u20ac\"".formatted(id, i, "x".repeat(8_000)));
                case DESCRIPTIONS -> description("other-" + id, 100 + id);
            };
        }

        private static List<Tag> hundred(IntFunction<String> spelling) {
            return IntStream.range(0, 100).mapToObj(spelling).map(Tag::parse).toList();
        }
    }

    private record Checkout(Process process, BufferedReader answers, Path log) {
        String read() throws IOException {
            String answer = answers.readLine();
            assertThat(answer)
                    .as("the process has ended: %s", Files.readString(log))
                    .isNotNull();
            return answer;
        }

        String ask(String question) throws IOException {
            if (process.isAlive()) {
                process.getOutputStream().write((question + "\n").getBytes(UTF_8));
                process.getOutputStream().flush();
            }
            return read();
        }

        int count(String question) throws IOException {
            return Integer.parseInt(ask(question));
        }

        List<String> warnings() throws IOException {
            return Files.readAllLines(log).stream()
                    .filter(line -> line.contains(REMEDY))
                    .toList();
        }
    }

    @TempDir
    private Path folder;

    private final List<Process> processes = new ArrayList<>();
    private final List<LeaseRef> others = new ArrayList<>();
    private int tags;
    private int heapMib = Integer.getInteger("caller.heap", 128);
    private String collector = System.getProperty("caller.gc", "G1");
    private Map<String, String> metadata = Map.of();
    private RegistryCluster cluster;
    private RegistryClient registry;

    @BeforeEach
    void start() {
        cluster = RegistryCluster.start(folder, NODES, Map.of("limits.bytes", "64GiB"));
        registry = TestClients.connect(cluster.addresses());
        String taxonomy =
                "PREFIX : <" + SHOP + "> :card-payment <http://www.w3.org/2000/01/rdf-schema#subClassOf> :payment .";
        registry.ontologies()
                .put(new OntologyFile(new Iri("https://shop.example/ns"), RdfFormat.TURTLE, taxonomy.getBytes(UTF_8)));
        register("acme", description("acme", 2));
    }

    @AfterEach
    void stop() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        registry.close();
        cluster.close();
    }

    @Test
    void callerOutlivesManyStatements() throws IOException {
        fillRestartAndShrink(Fill.STATEMENTS, 1);
    }

    @Test
    void callerOutlivesLongTags() throws IOException {
        fillRestartAndShrink(Fill.LONG_TAGS, 1);
    }

    /** In the smaller heap, little room is left for following the thousands of providers that leave at once. */
    @Test
    void callerOutlivesDescriptionsThatItsQueryReads() throws IOException {
        heapMib /= 2;
        fillRestartAndShrink(Fill.DESCRIPTIONS, 1);
    }

    @Test
    void copiesShareOneHeap() throws IOException {
        fillRestartAndShrink(Fill.LONG_TAGS, 4);
    }

    @Test
    void smallHeapReadsFromANodeWithStillSmallerPages() throws IOException {
        cluster.close();
        cluster = RegistryCluster.start(folder.resolve("paging"), 1, Map.of("limits.names-per-page", "5"));
        connect();
        register("acme", description("acme", 2));

        Checkout checkout = launch(1);

        assertThat(checkout.read()).isEqualTo("ready");
        assertThat(checkout.count("tags")).isEqualTo(description("acme", 2).size());
    }

    static Stream<String> collectors() {
        return Stream.of(System.getProperty("caller.collectors", "Serial").split(",", -1));
    }

    @ParameterizedTest
    @MethodSource("collectors")
    void callerAtItsLimitCausesNoRunOfFullCollections(String name) throws IOException {
        collector = name;
        Checkout checkout = launch(1);
        assertThat(checkout.read()).isEqualTo("ready");

        int fitted = fillUntilRefused(checkout, Fill.STATEMENTS);

        requireCalmHeap(checkout, fitted + " tags");
    }

    private void requireCalmHeap(Checkout checkout, String load) throws IOException {
        // The Serial collector expects a burst of promotions to go on, until some collections have shown that it has
        // ended.
        int first = checkout.count("full");
        int full = await().until(() -> checkout.count("full"), count -> count <= 3);
        // While the caller tries again, it also holds a response.
        int old = await().until(() -> checkout.count("old"), percent -> percent <= 75);
        System.out.printf(
                "%s, %s: %d and then %d full collections, %d %% of the old generation%n",
                collector, load, first, full, old);
        assertThat(checkout.count("failures")).isZero();
    }

    @Test
    void cacheOfSoftReferencesLeavesRoomForTags() throws IOException {
        add(Fill.DESCRIPTIONS, 2_200);

        Checkout checkout = launch(1, "-Xmx256m", "-Dcache.percent=75");

        assertThat(checkout.read()).isEqualTo("ready");
        assertThat(checkout.ask("pay")).isEqualTo("[acme]");
    }

    @ParameterizedTest
    @MethodSource("collectors")
    void callerOutlivesLargeHosts(String name) throws IOException {
        collector = name;
        Checkout checkout = launch(1);
        assertThat(checkout.read()).isEqualTo("ready");

        metadata = Map.of("notes", "x".repeat(60_000));
        int hosts = Integer.getInteger("caller.hosts", 1_500);
        for (int i = 0; i < hosts; i++) {
            others.add(register("other", description("other-" + i % 10, 100 + i % 10)));
        }
        metadata = Map.of();
        await().until(() ->
                checkout.ask("stale").equals("true") && !checkout.warnings().isEmpty());
        requireCalmHeap(checkout, hosts + " large hosts");

        register("globex", description("globex", 1));
        await().atMost(RETRY_MAX).until(() -> checkout.ask("pay").equals("[globex]"));

        others.forEach(registry::deregister);
        await().atMost(RETRY_MAX).until(() -> checkout.ask("current").equals("true"));
        assertThat(checkout.count("failures")).isZero();
    }

    private void fillRestartAndShrink(Fill fill, int copies) throws IOException {
        Checkout checkout = launch(copies);
        assertThat(checkout.read()).isEqualTo("ready");

        int fitted = fillUntilRefused(checkout, fill);
        startAtTheLimit(copies);
        await().until(() -> {
            add(fill, others.size() / 2);
            return checkout.warnings().size() >= copies;
        });
        await().until(() -> checkout.ask("current").equals("false"));
        // While the caller tries again, it also holds some pages.
        int free = await().until(() -> checkout.count("free"), percent -> percent >= 25);
        System.out.printf("%s, %d copies in %d MiB: %d tags each, %d %% free%n", fill, copies, heapMib, fitted, free);
        List<String> warnings = checkout.warnings();
        assertThat(launch(copies).read()).contains(REMEDY);

        restartNodes();
        register("globex", description("globex", 1));
        assertThat(checkout.ask("pay")).isEqualTo("[acme]");
        assertThat(checkout.warnings()).as("retries log nothing").isEqualTo(warnings);

        // The tags that remain fit, but not beside those that the caller still holds.
        List<LeaseRef> former = List.copyOf(others);
        former.forEach(registry::deregister);
        add(fill, former.size() / 4);
        await().atMost(RETRY_MAX)
                .until(() -> checkout.ask("pay").equals("[globex]")
                        && checkout.ask("current").equals("true"));

        assertThat(checkout.count("failures"))
                .as("%s", Files.readString(checkout.log()))
                .isZero();
        assertThat(free).as("the refusal was needed").isLessThan(40);
    }

    /** A first download is judged by estimates, so near the limit it may end either way. */
    private void startAtTheLimit(int copies) throws IOException {
        Checkout other = launch(copies);
        String outcome = other.read();
        if (outcome.equals("ready")) {
            assertThat(other.count("free")).isGreaterThanOrEqualTo(25);
        } else {
            assertThat(outcome).contains(REMEDY);
        }
        other.process().destroyForcibly();
    }

    /** Returns the most tags with which the caller was up to date. */
    private int fillUntilRefused(Checkout checkout, Fill fill) throws IOException {
        int fitted = 0;
        while (checkout.warnings().isEmpty()) {
            fitted = tags;
            add(fill, fill.batch * heapMib / 128);
            await().pollInterval(Duration.ofMillis(20))
                    .until(() -> !checkout.warnings().isEmpty()
                            || (checkout.count("tags") >= tags
                                    && checkout.ask("current").equals("true")));
        }
        return fitted;
    }

    private void add(Fill fill, int instances) {
        for (int i = 0; i < instances; i++) {
            others.add(register("other", fill.tags(others.size())));
        }
    }

    private void restartNodes() {
        for (int node = 0; node < NODES; node++) {
            cluster.stop(node);
            cluster.start(node);
        }
        connect();
    }

    private void connect() {
        registry.close();
        registry = TestClients.connect(cluster.addresses());
    }

    private static List<Tag> description(String name, int fee) {
        String turtle = """
                PREFIX : <%s>
                :%s a :card-payment ; :settlementDays 1 ; :offers [ :currency :EUR ; :fee %d ], [ :currency :USD ; :fee 0.40 ] .
                """.formatted(SHOP, name, fee);
        return List.copyOf(
                Description.read("provider.ttl", turtle.getBytes(UTF_8)).tags());
    }

    private LeaseRef register(String service, List<Tag> own) {
        tags += own.size();
        int id = others.size();
        Instance instance = Instance.of(
                new ServiceName(service), HostPort.parse("127.0.0." + (1 + id / 60_000) + ":" + (1 + id % 60_000)));
        LeaseGrant grant = registry.advertise(new RegisterRequest(
                instance.withMetadata(metadata),
                own,
                Optional.of(Duration.ofHours(1)),
                RegisterMode.REPLACE,
                OptionalLong.empty()));
        return new LeaseRef(grant.instanceId(), grant.generation());
    }

    private Checkout launch(int copies, String... options) throws IOException {
        Path log = folder.resolve(processes.size() + ".log");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("caller.java", System.getProperty("java.home")), "bin", "java")
                        .toString(),
                "-Xmx" + heapMib + "m",
                "-XX:+Use" + collector + "GC",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of(options));
        command.addAll(List.of(
                "-cp",
                System.getProperty("java.class.path"),
                BusyCheckout.class.getName(),
                cluster.addresses(),
                String.valueOf(copies)));
        Process process =
                new ProcessBuilder(command).redirectError(log.toFile()).start();
        processes.add(process);
        return new Checkout(process, process.inputReader(UTF_8), log);
    }
}
