// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.lab.measure;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.io.ByteArrayOutputStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.DoubleSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.query.Query;
import org.apache.jena.query.QueryFactory;
import org.apache.jena.rdf.model.ModelFactory;
import org.apache.jena.sparql.exec.QueryExec;
import org.apache.jena.sparql.expr.NodeValue;
import tools.jackson.core.JsonGenerator;

/** Measures calls that each bring a value, for {@link InferenceBench}. A caller sends nothing, so no I/O hides the cost of selecting. */
final class ValueCosts {

    private static final String DESCRIPTION = InferenceBench.PREFIX + """
            :pay-%s a %s ; :serves %s ;
                :offers [ :currency :EUR ; :fee %s ; :upTo %s ], [ :currency :USD ; :fee 0.40 ; :upTo 500 ] .
            """;

    private static final Iri EURO = new Iri(InferenceBench.SHOP + "EUR");
    private static final int AMOUNT_MAX = 1_000_000_000;
    private static final int CUSTOMERS = 500;
    private static final int CUSTOMERS_PER_PROVIDER = 20;
    private static final int WARM_UP_PAIRS = 8;
    private static final int NODE_WARM_UP_PAIRS = 8;
    private static final int NODE_REQUESTS = 1_000;
    private static final int BACKUPS = 10;
    private static final int PAIR_MILLIS = 700;
    private static final int CALLS = 20_000;
    private static final int REPEATED_VALUES = 50;
    private static final int RECURRING_VALUES = 500;
    private static final int CALLS_PER_SECOND = 200;
    private static final int SECONDS_PER_SAMPLE = 5;

    /** Where a query uses the value of a call. */
    private enum Use {
        FILTER("a new value in a filter", "FILTER (?amount <= ?max) } ORDER BY ?fee"),
        PATTERN("a new value in a pattern", "} ORDER BY ?fee"),
        ORDER("a new value in ORDER BY", "} ORDER BY (?fee * ?amount + ?max * 10)"),
        BIND(
                "a new value in BIND, with OPTIONAL",
                "OPTIONAL { ?provider :serves ?someone } BIND (IF(?amount <= ?max && BOUND(?someone), ?fee, ?fee + 1000) AS ?price)"
                        + " } ORDER BY ?price"),
        REPEATED("a repeated value", FILTER.ending);

        final String title;
        final String ending;

        Use(String title, String ending) {
            this.title = title;
            this.ending = ending;
        }

        /** The customer comes first, which is the best order for ARQ. */
        String query(int limit) {
            return "PREFIX : <" + InferenceBench.SHOP + ">\n"
                    + "SELECT ?provider { ?provider " + (this == PATTERN ? ":serves ?customer ; " : "")
                    + "a :payment ; :offers [ :currency ?currency ; :fee ?fee ; :upTo "
                    + (this == PATTERN ? "[]" : "?max") + " ] "
                    + ending + " LIMIT " + limit;
        }

        String variable() {
            return this == PATTERN ? "customer" : "amount";
        }

        /** A customer comes again too late for the caller to have kept its answer. */
        Object value(int call) {
            return this == PATTERN
                    ? new Iri(InferenceBench.SHOP + "c" + call % CUSTOMERS)
                    : amount(this == REPEATED ? call % REPEATED_VALUES : call);
        }
    }

    private final RegistryClient admin;
    private final String address;
    private final Random random = new Random(1);
    private int shops;

    ValueCosts(RegistryClient admin, String address) {
        this.admin = admin;
        this.address = address;
    }

    /** Spreads consecutive numbers over all amounts. */
    private static int amount(int number) {
        return (int) (number * 618_033_989L % AMOUNT_MAX);
    }

    void run() {
        List<Shop> compared = List.of(
                new Shop(Use.FILTER, 10, 0),
                new Shop(Use.FILTER, 100, 0),
                new Shop(Use.FILTER, 1_000, 0),
                new Shop(Use.PATTERN, 100, 0),
                new Shop(Use.ORDER, 100, 0),
                new Shop(Use.REPEATED, 100, 0));
        compareWithArq(compared);
        compared.forEach(Shop::close);
        try (Shop shop = new Shop(Use.FILTER, 20, 0)) {
            compare(
                    "the p99 of a call in ms, with one change a second and without",
                    1,
                    () -> p99Millis(shop, true),
                    () -> p99Millis(shop, false));
            long before = shop.client.counters().calls();
            shop.cpuMillisPerCall();
            System.out.printf(
                    "requests to the registry during %d new values, including periodic polls: %d%n",
                    CALLS, shop.client.counters().calls() - before);
        }
        try (Shop many = new Shop(Use.FILTER, 5, 5_000);
                Shop few = new Shop(Use.FILTER, 5, 500)) {
            compare(
                    "the CPU per new value in ms, among 5,000 and 500 other providers",
                    WARM_UP_PAIRS,
                    many::cpuMillisPerCall,
                    few::cpuMillisPerCall);
        }
    }

    /** Compares the whole CPU time of a node with that of bare ARQ, which has no socket, and whose collector does not count. */
    void runOnNode(NodeSelections node) {
        List<NodePairs> rows = Stream.of(Use.FILTER, Use.PATTERN, Use.ORDER, Use.BIND)
                .map(use -> new NodePairs(new Shop(use, 100, 0), node))
                .toList();
        double[][] ratios = new double[2 * rows.size()][InferenceBench.PAIRS];
        for (int pair = -NODE_WARM_UP_PAIRS; pair < InferenceBench.PAIRS; pair++) {
            for (int row = 0; row < rows.size(); row++) {
                NodeRound millis = rows.get(row).next();
                System.out.printf(
                        "%s%s: %.0f microseconds of CPU over HTTP, %.0f over Thrift, and %.0f for bare ARQ%n",
                        pair < 0 ? "warm-up, " : "",
                        rows.get(row).shop.title(),
                        millis.http() * 1e3,
                        millis.thrift() * 1e3,
                        millis.bare() * 1e3);
                if (pair >= 0) {
                    ratios[2 * row][pair] = millis.http() / millis.bare();
                    ratios[2 * row + 1][pair] = millis.thrift() / millis.bare();
                }
            }
        }
        InferenceBench.printRatios(
                rows.stream()
                        .flatMap(row -> Stream.of(" over HTTP", " over Thrift").map(row.shop.title()::concat))
                        .toList(),
                ratios);
        rows.forEach(row -> row.shop.close());
    }

    private record NodeRound(double http, double thrift, double bare) {}

    /** Checks that bare ARQ writes the node's JSON, with its backups, apart from the age of the snapshot. */
    private static final class NodePairs {
        private final Shop shop;
        private final NodeSelections node;
        private final BareArq arq;
        private final Map<String, Instance> hosts;
        private int used;

        NodePairs(Shop shop, NodeSelections node) {
            this.shop = shop;
            this.node = node;
            this.arq = new BareArq(shop, 1 + BACKUPS);
            this.hosts = shop.client.discover("provider").instances().stream()
                    .collect(Collectors.toMap(host -> InferenceBench.SHOP + "pay-" + (host.port() - 1), host -> host));
        }

        NodeRound next() {
            String query = shop.use.query(1);
            String[] answered = new String[NODE_REQUESTS];
            String[] written = new String[NODE_REQUESTS];
            String[] first = new String[NODE_REQUESTS];
            int forThrift = used + NODE_REQUESTS;
            NodeRound millis = new NodeRound(
                    node.cpuMillisPerRun(
                            NODE_REQUESTS, i -> answered[i] = node.overHttp(shop.namespace, query, values(used + i))),
                    node.cpuMillisPerRun(
                            NODE_REQUESTS,
                            i -> first[i] = node.overThrift(shop.namespace, query, values(forThrift + i))
                                    .getProviders()
                                    .getFirst()
                                    .getRow()
                                    .get("provider")),
                    SelectorComparison.cpuMillisPerRun(NODE_REQUESTS, i -> written[i] = json(arq.select(used + i))));
            for (int i = 0; i < NODE_REQUESTS; i++) {
                if (!answered[i].replaceFirst("\\d+}\\s*$", "0}").equals(written[i])) {
                    throw new IllegalStateException("ARQ writes " + written[i] + ", and the node " + answered[i]);
                } else if (!first[i].endsWith("#pay-" + shop.call(forThrift + i))) {
                    throw new IllegalStateException("over Thrift, the node selects " + first[i] + ", unlike a caller");
                }
            }
            used += 2 * NODE_REQUESTS;
            return millis;
        }

        private Map<String, String> values(int call) {
            Object value = shop.use.value(call);
            return Map.of(
                    "currency",
                    ":EUR",
                    shop.use.variable(),
                    value instanceof Iri iri ? "<" + iri.value() + ">" : value.toString());
        }

        private String json(List<String> providers) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (JsonGenerator json = NodeSelections.generator(bytes)) {
                json.writeStartObject().writeArrayPropertyStart("providers");
                for (int rank = 0; rank < providers.size(); rank++) {
                    Instance host = Objects.requireNonNull(hosts.get(providers.get(rank)));
                    json.writeStartObject().writeObjectPropertyStart("row");
                    json.writeStringProperty("provider", providers.get(rank)).writeEndObject();
                    json.writeBooleanProperty("backup", rank > 0).writeArrayPropertyStart("instances");
                    json.writeStartObject()
                            .writeStringProperty("id", host.id().value())
                            .writeStringProperty("service", host.serviceName().value())
                            .writeStringProperty("namespace", shop.namespace)
                            .writeStringProperty("host", host.host().toString())
                            .writeNumberProperty("port", host.port())
                            .writeNumberProperty("weight", host.weight())
                            .writeStringProperty("status", host.status().name())
                            .writeEndObject();
                    json.writeEndArray().writeEndObject();
                }
                json.writeEndArray().writeArrayPropertyStart("diagnostics").writeEndArray();
                json.writeBooleanProperty("degraded", false);
                json.writeNumberProperty("ageMillis", 0).writeEndObject();
            }
            return bytes.toString(StandardCharsets.UTF_8);
        }
    }

    private static void compare(String name, int warmUpPairs, DoubleSupplier measured, DoubleSupplier baseline) {
        double[][] ratios = new double[1][InferenceBench.PAIRS];
        for (int pair = -warmUpPairs; pair < InferenceBench.PAIRS; pair++) {
            double base = baseline.getAsDouble();
            double figure = measured.getAsDouble();
            if (pair >= 0) {
                System.out.printf("%s: %.3f and %.3f%n", name, figure, base);
                ratios[0][pair] = figure / base;
            }
        }
        InferenceBench.printRatios(List.of(name), ratios);
    }

    /** The shops take turns, so that all of them are warm before any is measured. */
    private static void compareWithArq(List<Shop> shops) {
        List<ArqPairs> rows = shops.stream().map(ArqPairs::new).toList();
        double[][] ratios = new double[rows.size()][InferenceBench.PAIRS];
        for (int pair = -WARM_UP_PAIRS; pair < InferenceBench.PAIRS; pair++) {
            for (int row = 0; row < rows.size(); row++) {
                Pair millis = rows.get(row).next();
                if (pair >= 0) {
                    System.out.printf(
                            "%s: %.1f microseconds of CPU for a call, and %.1f for bare ARQ%n",
                            shops.get(row).title(), millis.caller() * 1e3, millis.bare() * 1e3);
                    ratios[row][pair] = millis.caller() / millis.bare();
                }
            }
        }
        InferenceBench.printRatios(shops.stream().map(Shop::title).toList(), ratios);
    }

    private record Pair(double caller, double bare) {}

    /** Gives a caller and bare ARQ the same values. */
    private static final class ArqPairs {
        private final Shop shop;
        private final BareArq arq;
        private int used;
        private int count = 100;

        ArqPairs(Shop shop) {
            this.shop = shop;
            this.arq = new BareArq(shop, 1);
        }

        Pair next() {
            String[] selected = new String[count];
            int[] called = new int[count];
            Pair millis = new Pair(
                    SelectorComparison.cpuMillisPerRun(count, i -> called[i] = shop.call(used + i)),
                    SelectorComparison.cpuMillisPerRun(
                            count, i -> selected[i] = arq.select(used + i).getFirst()));
            for (int i = 0; i < count; i++) {
                if (!selected[i].endsWith("#pay-" + called[i])) {
                    throw new IllegalStateException("ARQ selects " + selected[i] + ", and the caller pay-" + called[i]);
                }
            }
            used += count;
            count = (int) Math.max(20, PAIR_MILLIS / (millis.caller() + millis.bare()));
            return millis;
        }
    }

    /** Has parsed its query, and is given the one conclusion instead of a reasoner. */
    private static final class BareArq {
        private final Shop shop;
        private final Graph graph;
        private final Query query;

        BareArq(Shop shop, int limit) {
            this.shop = shop;
            String turtle = IntStream.range(0, shop.payments)
                    .mapToObj(i -> shop.description(i, ":card, :payment", i))
                    .collect(Collectors.joining());
            this.graph = ModelFactory.createDefaultModel()
                    .read(new StringReader(turtle), InferenceBench.SHOP, "TTL")
                    .getGraph();
            this.query = QueryFactory.create(shop.use.query(limit));
        }

        List<String> select(int call) {
            Object value = shop.use.value(call);
            try (QueryExec execution = QueryExec.graph(graph)
                    .query(query)
                    .substitution("currency", NodeFactory.createURI(EURO.value()))
                    .substitution(
                            shop.use.variable(),
                            value instanceof Iri iri
                                    ? NodeFactory.createURI(iri.value())
                                    : NodeValue.makeInteger((Integer) value).asNode())
                    .build()) {
                return execution.select().stream()
                        .map(row -> row.get("provider").getURI())
                        .toList();
            }
        }
    }

    /** Counts from the time at which each call was due, so that a stall also counts for the calls that it delays. */
    private double p99Millis(Shop shop, boolean hasChanges) {
        long[] nanos = new long[SECONDS_PER_SAMPLE * CALLS_PER_SECOND];
        CompletableFuture<Void> changes = CompletableFuture.completedFuture(null);
        long beganNanos = System.nanoTime();
        for (int i = 0; i < nanos.length; i++) {
            long dueNanos = beganNanos + TimeUnit.SECONDS.toNanos(i) / CALLS_PER_SECOND;
            while (dueNanos - System.nanoTime() > 0) {
                LockSupport.parkNanos(dueNanos - System.nanoTime());
            }
            shop.call(random.nextInt(RECURRING_VALUES));
            nanos[i] = System.nanoTime() - dueNanos;
            if (hasChanges && i % CALLS_PER_SECOND == 0) {
                changes = changes.thenRunAsync(
                        () -> shop.describe(random.nextInt(shop.payments), ":card", random.nextInt(1_000)));
            }
        }
        changes.join();
        Arrays.sort(nanos);
        return nanos[nanos.length * 99 / 100] / 1e6;
    }

    /** A namespace with its caller. The other providers also have offers in euros. */
    private final class Shop implements AutoCloseable {
        private final Use use;
        private final int payments;
        private final String namespace;
        private final RegistryClient client;
        private final SparqlSelector cheapest;
        private final Caller caller;
        private int calls = RECURRING_VALUES;

        Shop(Use use, int payments, int others) {
            this.use = use;
            this.payments = payments;
            this.namespace = "shop-" + shops++;
            admin.namespaces().put(new NamespaceInfo(new Namespace(namespace), List.of()));
            this.client = InferenceBench.connect(address, namespace);
            IntStream.range(0, payments + others)
                    .parallel()
                    .forEach(i -> describe(i, i < payments ? ":card" : ":shipping", i));
            this.cheapest = SparqlSelector.parse(use.query(1)).with("currency", EURO);
            this.caller = Caller.of(SemanticCopy.of(client, Reasoning.rdfs().withTags()), cheapest);
        }

        String title() {
            return use.title + " among " + payments + " providers";
        }

        /** Each provider has a limit and customers of its own, so the answers vary. The last one takes every amount. */
        String description(int provider, String type, int fee) {
            String customers = IntStream.range(0, use == Use.PATTERN ? CUSTOMERS_PER_PROVIDER : 1)
                    .mapToObj(i -> ":c" + (provider * CUSTOMERS / payments + i) % CUSTOMERS)
                    .collect(Collectors.joining(", "));
            int limit = provider == payments - 1 ? AMOUNT_MAX : new SplittableRandom(provider).nextInt(AMOUNT_MAX);
            return DESCRIPTION.formatted(provider, type, customers, fee, limit);
        }

        void describe(int provider, String type, int fee) {
            byte[] turtle = description(provider, type, fee).getBytes(StandardCharsets.UTF_8);
            InferenceBench.register(
                    client,
                    1 + provider,
                    Description.read("provider.ttl", turtle).tags());
        }

        /** Returns the number of the provider that gets the call. */
        int call(int number) {
            return caller.call(
                    cheapest.with(use.variable(), use.value(number)),
                    InferenceBench.PATIENCE,
                    Idempotency.IDEMPOTENT,
                    host -> host.instance().port() - 1);
        }

        double cpuMillisPerCall() {
            return SelectorComparison.cpuMillisPerRun(CALLS, i -> call(calls++));
        }

        @Override
        public void close() {
            caller.close();
            client.close();
        }
    }
}
