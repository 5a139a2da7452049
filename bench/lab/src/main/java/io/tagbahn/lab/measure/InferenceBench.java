// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.lab.measure;

import io.tagbahn.client.CallConfig;
import io.tagbahn.client.OntologyFile;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.SemanticIndex;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.Reasoning;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.ref.Reference;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.apache.jena.rdf.model.InfModel;
import org.apache.jena.rdf.model.ModelFactory;
import org.apache.jena.vocabulary.RDF;

/**
 * Measures the CPU that inference in the client takes, against a node in another process.
 *
 * <pre>
 * bench/run InferenceBench LAUNCHER lookups           repeated lookups among 1,000 and 100,000 tags, and new tags under a copy
 * bench/run InferenceBench LAUNCHER --against OTHER   the same, paired five times with the node and client of another distribution
 * bench/run InferenceBench LAUNCHER fifty             fifty simultaneous lookups among 100,000 tags
 * bench/run InferenceBench LAUNCHER first             the first answer of a new JVM, paired five times with a bare Jena program
 * bench/run InferenceBench LAUNCHER first OTHER       the first answer among 10,000 descriptions, paired five times with the
 *                                                     client of another distribution among as many plain tags
 * bench/run InferenceBench LAUNCHER hierarchies       the first answer over large ontologies, paired five times with bare Jena
 * bench/run InferenceBench LAUNCHER selectors         a SPARQL selector among 100,000 facts, paired five times with bare ARQ
 * bench/run InferenceBench LAUNCHER values            calls with recent values, paired five times with a fixed one, and the heap
 *                                                     after 100,000 values
 * bench/run InferenceBench LAUNCHER amounts           calls that each bring a value, paired five times with bare ARQ, with
 *                                                     providers that do not change, and with fewer other providers
 * bench/run InferenceBench LAUNCHER amounts node      a node's selections with new values, paired five times with bare ARQ
 * bench/run InferenceBench LAUNCHER changes ROWS [OTHER]
 *                                                     one changed description among 10,000, paired five times with 1,000 and with the
 *                                                     client of another distribution; ROWS are any of rdfs,rules,node,heap,dbpedia
 * </pre>
 *
 * <p>{@code lookups} must use only the API of release 0.2.0, because {@code --against} runs it with the jars of each distribution.
 */
public final class InferenceBench {

    static final String DBO = "http://dbpedia.org/ontology/";
    static final String SHOP = "https://shop.example/ns#";
    private static final MatchQuery PAYMENT = MatchQuery.parse(SHOP + "payment").explained();
    static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration SAMPLE = Duration.ofMillis(1_500);
    private static final int WARM_UP_SAMPLES = 3;
    private static final int FACTS = 10_000;
    private static final int DESCRIPTIONS = 10_000;
    static final int PAIRS = 5;

    static final String PREFIX = "@prefix : <" + SHOP + "> .\n";
    static final String FAST_RULE =
            PREFIX + "[(?p :settlementDays ?days) le(?days, 2) -> (?p rdfs:subClassOf :fast-payment)]";
    private static final String TEN_STATEMENTS = PREFIX + """
            :pay-%s a :card ; :settlementDays %s ; :accepts :EUR, :USD ;
                :offers [ :currency :EUR ; :fee 0.25 ], [ :currency :USD ; :fee 0.40 ] .
            """;

    /** Finds the figures that {@code --against} compares, in the output of {@code lookups}. */
    private static final Pattern COMPARED = Pattern.compile(
            "100000 tags, index: (\\S+) ms of the client's CPU and (\\S+) ms.* (\\S+) MB allocated", Pattern.DOTALL);

    private static final List<String> COMPARED_NAMES =
            List.of("the client's CPU per lookup", "the node's CPU per lookup", "the allocation per new tag");

    private final Process node;
    private final String address;
    private final RegistryClient client;
    private int hosts;

    private InferenceBench(Process node, String address, RegistryClient client) {
        this.node = node;
        this.address = address;
        this.client = client;
    }

    public static void main(String[] args) throws IOException {
        if (args.length == 2 && args[0].equals("--child")) {
            System.out.println((args[1].equals("bare") ? selectWithJena() : selectWithIndex(args[1])) + " "
                    + cpuMillis(ProcessHandle.current()));
            return;
        }
        if (args.length == 3 && args[0].equals("--child")) {
            selectWithRule(args[1], args[2]);
            return;
        }
        if (args.length == 4 && args[0].equals("--hierarchy")) {
            HierarchyCosts.answerOnce(Path.of(args[1]), args[2].equals("rules"), args[3]);
            return;
        }
        if (args.length == 4 && args[0].equals("--child")) {
            try (RegistryClient client = connect(args[1], args[2])) {
                MeasuredCaller.serve(client, args[3]);
            }
            return;
        }
        if (args.length == 3 && args[1].equals("--against") && isLauncher(args[0]) && isLauncher(args[2])) {
            compare(Path.of(args[0]), Path.of(args[2]));
            return;
        }
        if (!isMeasurement(args)) {
            System.err.println(
                    "usage: bench/run InferenceBench LAUNCHER lookups|fifty|hierarchies|selectors|values|amounts [node]|first [LAUNCHER]|--against LAUNCHER"
                            + "|changes rdfs,rules,node,heap,dbpedia [LAUNCHER]");
            System.exit(2);
        }
        int httpPort = freePort();
        Process node = new ProcessBuilder(
                        args[0],
                        "serve",
                        "--listen=127.0.0.1:0",
                        "--set=cluster.listen=127.0.0.1:0",
                        "--set=http.listen=127.0.0.1:" + httpPort,
                        // The node must read each change on its own, as a caller does.
                        "--set=sparql.copy-age=" + (args[1].equals("changes") ? "1ms" : "2s"),
                        "--set=lease.checkpoint=false",
                        "--data-dir=" + Files.createTempDirectory("tagbahn-inference"))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            String address = firstLine(node).replace("ready ", "");
            try (RegistryClient client = connect(address);
                    var selections = new NodeSelections(node.toHandle(), HostPort.parse(address), httpPort)) {
                InferenceBench bench = new InferenceBench(node, address, client);
                boolean withDescriptions = args.length == 3 && args[1].equals("first");
                switch (withDescriptions ? "descriptions" : args[1]) {
                    case "changes" -> bench.measureChanges(args, selections);
                    case "descriptions" -> bench.measureDescriptions(Path.of(args[0]), Path.of(args[2]));
                    case "first" -> bench.measureFirstAnswer();
                    case "hierarchies" -> new HierarchyCosts(client, address).run();
                    case "values" -> bench.measureValues();
                    case "amounts" ->
                        bench.measureAmounts(Optional.of(selections).filter(_ -> args.length == 3));
                    case "selectors" -> bench.measureSelectors();
                    case "fifty" -> bench.measureFiftyAtOnce();
                    default -> bench.measureLookups();
                }
            }
        } finally {
            node.destroyForcibly().onExit().join();
        }
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    private static boolean isMeasurement(String[] args) {
        if (args.length < 2 || !isLauncher(args[0])) {
            return false;
        }
        return switch (args[1]) {
            case "lookups", "fifty", "hierarchies", "selectors", "values" -> args.length == 2;
            case "amounts" -> args.length == 2 || (args.length == 3 && args[2].equals("node"));
            case "first" -> args.length == 2 || (args.length == 3 && isLauncher(args[2]));
            case "changes" ->
                (args.length == 3 || (args.length == 4 && isLauncher(args[3])))
                        && DescriptionChanges.ROWS.containsAll(List.of(args[2].split(",", -1)));
            default -> false;
        };
    }

    private static boolean isLauncher(String path) {
        return Files.isExecutable(Path.of(path));
    }

    private static void compare(Path launcher, Path other) throws IOException {
        double[][] ratios = new double[COMPARED_NAMES.size()][PAIRS];
        for (int pair = 0; pair < PAIRS; pair++) {
            MatchResult before = runLookups(other);
            MatchResult after = runLookups(launcher);
            for (int figure = 0; figure < ratios.length; figure++) {
                ratios[figure][pair] =
                        Double.parseDouble(after.group(figure + 1)) / Double.parseDouble(before.group(figure + 1));
            }
        }
        printRatios(COMPARED_NAMES, ratios);
    }

    static void printRatios(List<String> names, double[][] ratios) {
        for (int figure = 0; figure < ratios.length; figure++) {
            Arrays.sort(ratios[figure]);
            System.out.printf(
                    "ratio of %s: median %.3f, from %.3f to %.3f%n",
                    names.get(figure), ratios[figure][PAIRS / 2], ratios[figure][0], ratios[figure][PAIRS - 1]);
        }
    }

    /** Returns the class path of this program with the jars of the launcher's distribution. */
    static String classPath(Path launcher) throws IOException {
        // bench/run puts the lab's own classes first.
        return System.getProperty("java.class.path").split(File.pathSeparator, -1)[0]
                + File.pathSeparator
                + launcher.toRealPath().resolveSibling("../lib").normalize()
                + File.separator
                + "*";
    }

    /** Runs {@code lookups} in a new JVM. */
    private static MatchResult runLookups(Path launcher) throws IOException {
        Process child = startJvm(
                List.of("-Xmx256m", "-Duser.language=en", "-Duser.country=US", "-cp", classPath(launcher)),
                launcher.toString(),
                "lookups");
        String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        child.onExit().join();
        System.out.printf("%s%n%s", launcher, output);
        return COMPARED.matcher(output)
                .results()
                .findFirst()
                .orElseThrow(() -> new IOException("the round with " + launcher + " failed"));
    }

    static Process startJvm(List<String> options, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options);
        command.add(InferenceBench.class.getName());
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    static String firstLine(Process process) throws IOException {
        return Optional.ofNullable(process.inputReader(StandardCharsets.UTF_8).readLine())
                .orElseThrow(() -> new IOException("a process ended without output"));
    }

    private static RegistryClient connect(String address) {
        return connect(address, "default");
    }

    static RegistryClient connect(String address, String namespace) {
        return RegistryClient.connect(RegistryClientConfig.defaults()
                .withRegistries(address)
                .withNamespace(namespace)
                .withCall(CallConfig.defaults().withReadTimeout(PATIENCE).withWriteTimeout(PATIENCE)));
    }

    static double cpuMillis(ProcessHandle process) {
        return process.info().totalCpuDuration().orElseThrow().toNanos() / 1e6;
    }

    private void register(int count, int tagsPerHost, IntFunction<String> tag) {
        for (int first = 0; first < count; first += tagsPerHost) {
            register(
                    client,
                    IntStream.range(first, first + tagsPerHost)
                            .mapToObj(tag)
                            .map(Tag::parse)
                            .toList());
        }
    }

    private void register(RegistryClient registry, List<Tag> tags) {
        register(registry, ++hosts, tags);
    }

    static void register(RegistryClient registry, int port, List<Tag> tags) {
        Instance host = Instance.of(new ServiceName("provider"), HostPort.parse("10.0.0.1:" + port));
        registry.advertise(new RegisterRequest(
                host, tags, Optional.of(Duration.ofHours(1)), RegisterMode.REPLACE, OptionalLong.empty()));
    }

    private static String cardPayment(String subject) {
        return "<" + SHOP + subject + "> a <" + SHOP + "card>";
    }

    private void registerPayments() {
        String axiom = "<" + SHOP + "card> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <" + SHOP + "payment> .";
        client.ontologies()
                .put(new OntologyFile(new Iri(SHOP), RdfFormat.TURTLE, axiom.getBytes(StandardCharsets.UTF_8)));
        register(10, 1, i -> cardPayment("p" + i));
    }

    private void registerOtherTags(int count) {
        register(count, 990, i -> "<" + SHOP + "s" + count + "-" + i + "> <" + SHOP + "sells> <" + SHOP + "books>");
    }

    private void measureSelectors() {
        registerDescriptions(SelectorComparison.descriptions());
        SelectorComparison.run(() -> connect(address));
    }

    private void measureChanges(String[] args, NodeSelections selections) throws IOException {
        registerPayments();
        Optional<Path> other = Stream.of(args).skip(3).map(Path::of).findFirst();
        new DescriptionChanges(client, address, selections, Path.of(args[0]), other)
                .run(List.of(args[2].split(",", -1)));
    }

    private void measureAmounts(Optional<NodeSelections> selections) {
        registerPayments();
        ValueCosts costs = new ValueCosts(client, address);
        selections.ifPresentOrElse(costs::runOnNode, costs::run);
    }

    private void measureValues() {
        registerDescriptions(SelectorComparison.descriptions().limit(100));
        SelectorComparison.compareCalls(client);
    }

    private void registerDescriptions(Stream<String> descriptions) {
        registerPayments();
        descriptions.forEach(turtle -> register(
                client,
                Description.read("provider.ttl", turtle.getBytes(StandardCharsets.UTF_8))
                        .tags()));
    }

    private void measureFiftyAtOnce() {
        registerPayments();
        registerOtherTags(99_990);
        SemanticIndex index = SemanticIndex.over(client, Reasoning.rdfs());
        for (String kind : List.of("first", "repeated")) {
            long beganNanos = System.nanoTime();
            Stream.generate(() -> index.discoverAsync(PAYMENT).toCompletableFuture())
                    .limit(50)
                    .toList()
                    .forEach(answer -> check(answer.join()));
            System.out.printf(
                    "50 %s lookups succeeded within %d ms, in a heap of %d MiB%n",
                    kind,
                    Duration.ofNanos(System.nanoTime() - beganNanos).toMillis(),
                    Runtime.getRuntime().maxMemory() >> 20);
        }
    }

    private void measureLookups() {
        registerPayments();
        SemanticIndex warming = SemanticIndex.over(client);
        for (int i = 0; i < WARM_UP_SAMPLES; i++) {
            repeat(() -> warming.discover(PAYMENT));
            repeat(() -> client.semanticDiscover(PAYMENT));
        }
        for (int total : List.of(1_000, 100_000)) {
            registerOtherTags(total == 1_000 ? 990 : 99_000);
            SemanticIndex index = SemanticIndex.over(client, Reasoning.rdfs());
            measure(total + " tags, semanticDiscover", () -> client.semanticDiscover(PAYMENT));
            measure(total + " tags, index", () -> index.discover(PAYMENT));
        }
        register(2_990, 1, i -> cardPayment("q" + i));
        try (SemanticCopy copy = SemanticCopy.of(client)) {
            measureNewTags(copy);
        }
    }

    /** Prints the second sample, because the first one warms up. */
    private void measure(String name, Supplier<SemanticAnswer> lookup) {
        repeat(lookup);
        double clientBefore = cpuMillis(ProcessHandle.current());
        double nodeBefore = cpuMillis(node.toHandle());
        int count = repeat(lookup);
        System.out.printf(
                "%s: %.3f ms of the client's CPU and %.3f ms of the node's per lookup%n",
                name,
                (cpuMillis(ProcessHandle.current()) - clientBefore) / count,
                (cpuMillis(node.toHandle()) - nodeBefore) / count);
    }

    private static int repeat(Supplier<SemanticAnswer> lookup) {
        long endNanos = System.nanoTime() + SAMPLE.toNanos();
        int count = 0;
        for (; count < 10 || System.nanoTime() - endNanos < 0; count++) {
            check(lookup.get());
        }
        return count;
    }

    private static void check(SemanticAnswer answer) {
        if (answer.degraded() || answer.matches().size() != 10) {
            throw new IllegalStateException("wrong answer: " + answer);
        }
    }

    /** Registers 20 matching tags a second. */
    private void measureNewTags(SemanticCopy copy) {
        int count = 60;
        int matches = copy.discover(PAYMENT).matches().size();
        Map<Long, Long> before = allocatedByThread();
        for (int i = 0; i < count; i++) {
            String tag = cardPayment("new" + i);
            register(1, 1, only -> tag);
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }
        while (copy.discover(PAYMENT).matches().size() < matches + count) {
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
        }
        long bytes = allocatedByThread().entrySet().stream()
                .mapToLong(each -> each.getValue() - before.getOrDefault(each.getKey(), 0L))
                .sum();
        System.out.printf("copy with %d matches: %.2f MB allocated per new tag%n", matches, bytes / 1e6 / count);
    }

    private static Map<Long, Long> allocatedByThread() {
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        return LongStream.of(threads.getAllThreadIds())
                .boxed()
                .collect(Collectors.toMap(id -> id, id -> threads.getThreadAllocatedBytes(id)));
    }

    /** Each subject has a type and four further facts. */
    private static String fact(int number) {
        List<String> classes = List.of("Company", "Book", "Film", "City", "Bank", "River", "Album", "Airport");
        String subject = "<" + SHOP + "p" + number / 5 + "> ";
        return number % 5 == 0
                ? subject + "a <" + DBO + classes.get(number / 5 % classes.size()) + ">"
                : subject + "<" + SHOP + "property" + number % 5 + "> \"" + number % 30
                        + "\"^^<http://www.w3.org/2001/XMLSchema#integer>";
    }

    static byte[] dbpedia() throws IOException {
        try (InputStream in = new GZIPInputStream(Objects.requireNonNull(
                InferenceBench.class.getResourceAsStream("/io/tagbahn/bench/dbpedia-ontology.ttl.gz")))) {
            return in.readAllBytes();
        }
    }

    private void measureFirstAnswer() throws IOException {
        client.ontologies().put(new OntologyFile(new Iri(DBO), RdfFormat.TURTLE, dbpedia()));
        register(FACTS, 5, InferenceBench::fact);
        double[] ratios = new double[PAIRS];
        for (int pair = 0; pair < PAIRS; pair++) {
            String[] bare = runChild("bare");
            String[] index = runChild(address);
            if (!bare[0].equals(index[0])) {
                throw new IllegalStateException("Jena selects " + bare[0] + " providers, and the index " + index[0]);
            }
            ratios[pair] = Double.parseDouble(index[1]) / Double.parseDouble(bare[1]);
            System.out.printf(
                    "%s providers: %s ms of CPU with an index, %s ms with bare Jena%n", bare[0], index[1], bare[1]);
        }
        Arrays.sort(ratios);
        System.out.printf("median ratio: %.2f%n", ratios[PAIRS / 2]);
    }

    /** Returns the number of selected providers and the CPU time of a new JVM. */
    private static String[] runChild(String argument) throws IOException {
        return figures(startJvm(List.of("-cp", System.getProperty("java.class.path")), "--child", argument));
    }

    static String[] figures(Process child) throws IOException {
        String line = firstLine(child);
        child.onExit().join();
        return line.split(" ", -1);
    }

    private void measureDescriptions(Path launcher, Path other) throws IOException {
        registerPayments();
        registerDescriptions();
        double[][] ratios = new double[2][PAIRS];
        for (int pair = 0; pair < PAIRS; pair++) {
            String[] plain = runRule(other, "plain");
            String[] described = runRule(launcher, "described");
            for (int figure = 0; figure < ratios.length; figure++) {
                ratios[figure][pair] = Double.parseDouble(described[figure]) / Double.parseDouble(plain[figure]);
            }
        }
        printRatios(List.of("the client's CPU", "the live heap"), ratios);
    }

    /** The plain tags are those of the descriptions without their digests. */
    private void registerDescriptions() {
        Pattern digest = Pattern.compile("~d\\p{XDigit}+-\\d+");
        List.of("plain", "described")
                .forEach(name -> client.namespaces().put(new NamespaceInfo(new Namespace(name), List.of())));
        try (RegistryClient plain = connect(address, "plain");
                RegistryClient described = connect(address, "described")) {
            for (int i = 0; i < DESCRIPTIONS; i++) {
                byte[] turtle = TEN_STATEMENTS.formatted(i, 1 + i % 20).getBytes(StandardCharsets.UTF_8);
                List<Tag> tags = Description.read("provider.ttl", turtle).tags();
                register(described, tags);
                register(
                        plain,
                        tags.stream()
                                .map(tag ->
                                        Tag.parse(digest.matcher(tag.spelling()).replaceAll("")))
                                .toList());
            }
        }
    }

    private String[] runRule(Path launcher, String namespace) throws IOException {
        String[] figures =
                figures(startJvm(List.of("-Xmx512m", "-cp", classPath(launcher)), "--child", address, namespace));
        System.out.printf("%s: %s ms of CPU, %s KiB of live heap%n", namespace, figures[0], figures[1]);
        return figures;
    }

    /** Prints the CPU time until the first answer, and the heap that is then live. Uses only the API of release 0.3.0. */
    private static void selectWithRule(String address, String namespace) {
        try (RegistryClient client = connect(address, namespace)) {
            SemanticIndex index = SemanticIndex.over(
                    client,
                    Reasoning.rules("fast.rules", FAST_RULE.getBytes(StandardCharsets.UTF_8))
                            .withTags());
            int selected = index.discover(SHOP + "fast-payment").instances().size();
            double cpuMillis = cpuMillis(ProcessHandle.current());
            if (selected != DESCRIPTIONS / 10) {
                throw new IllegalStateException("the rule selected " + selected + " hosts instead of a tenth");
            }
            MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
            try {
                memory.gc();
                System.out.println(cpuMillis + " " + memory.getHeapMemoryUsage().getUsed() / 1024);
            } finally {
                Reference.reachabilityFence(index);
            }
        }
    }

    private static int selectWithIndex(String address) {
        try (RegistryClient client = connect(address)) {
            return SemanticIndex.over(client, Reasoning.rdfs().withTags())
                    .discover(DBO + "Agent")
                    .instances()
                    .size();
        }
    }

    /** Has the ontology and the facts at hand, and so makes no call. */
    private static int selectWithJena() throws IOException {
        String facts = IntStream.range(0, FACTS).mapToObj(i -> fact(i) + " .\n").collect(Collectors.joining());
        InfModel inferred = ModelFactory.createRDFSModel(ModelFactory.createDefaultModel()
                .read(new ByteArrayInputStream(dbpedia()), DBO, "TTL")
                .read(new StringReader(facts), SHOP, "TTL"));
        return inferred.listSubjectsWithProperty(RDF.type, inferred.createResource(DBO + "Agent"))
                .filterKeep(subject -> subject.toString().startsWith(SHOP))
                .toList()
                .size();
    }
}
