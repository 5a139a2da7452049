// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.lab.measure;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.DoubleSupplier;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.query.Query;
import org.apache.jena.query.QueryFactory;
import org.apache.jena.rdf.model.ModelFactory;
import org.apache.jena.sparql.exec.QueryExec;
import org.apache.jena.sparql.expr.NodeValue;

/** Measures calls that each bring an amount, for {@link InferenceBench}. They send nothing, so no I/O hides the cost of selecting. */
final class ValueCosts {

    private static final String QUERY = "PREFIX : <" + InferenceBench.SHOP + ">\n" + """
            SELECT ?provider {
              ?provider a :payment ; :offers [ :currency ?currency ; :fee ?fee ; :upTo ?max ] FILTER (?amount <= ?max)
            } ORDER BY ?fee LIMIT 1
            """;
    private static final String DESCRIPTION = InferenceBench.PREFIX + """
            :pay-%1$s a %2$s ;
                :offers [ :currency :EUR ; :fee %3$s ; :upTo 1000000000 ], [ :currency :USD ; :fee 0.40 ; :upTo 500 ] .
            """;
    private static final Iri EURO = new Iri(InferenceBench.SHOP + "EUR");
    private static final SparqlSelector CHEAPEST = SparqlSelector.parse(QUERY).with("currency", EURO);

    private static final int PAYMENTS = 20;
    private static final int WARM_UP_PAIRS = 3;
    private static final int CALLS = 10_000;
    private static final int RECURRING_VALUES = 500;
    private static final int CALLS_PER_SECOND = 200;
    private static final int SECONDS_PER_SAMPLE = 5;

    private final RegistryClient admin;
    private final String address;
    private final AtomicInteger amounts = new AtomicInteger(RECURRING_VALUES);
    private final Random random = new Random(1);

    ValueCosts(RegistryClient admin, String address) {
        this.admin = admin;
        this.address = address;
    }

    void run() {
        try (Shop shop = new Shop(PAYMENTS, 0)) {
            compareWithArq(shop);
            compare(
                    "the p99 of a call in ms, with one change a second and without",
                    1,
                    () -> p99Millis(shop, true),
                    () -> p99Millis(shop, false));
        }
        try (Shop many = new Shop(5, 5_000);
                Shop few = new Shop(5, 500)) {
            compare(
                    "the CPU per new value in ms, among 5,000 and 500 other providers",
                    WARM_UP_PAIRS,
                    many::cpuMillisPerNewValue,
                    few::cpuMillisPerNewValue);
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

    private void compareWithArq(Shop shop) {
        String turtle = IntStream.range(0, PAYMENTS)
                .mapToObj(i -> DESCRIPTION.formatted(i, ":card, :payment", i))
                .collect(Collectors.joining());
        Graph graph = ModelFactory.createDefaultModel()
                .read(new StringReader(turtle), InferenceBench.SHOP, "TTL")
                .getGraph();
        Query query = QueryFactory.create(QUERY);
        IntFunction<String> bare = amount -> {
            try (QueryExec execution = QueryExec.graph(graph)
                    .query(query)
                    .substitution("currency", NodeFactory.createURI(EURO.value()))
                    .substitution("amount", NodeValue.makeInteger(amount).asNode())
                    .build()) {
                return execution.select().next().get("provider").getURI();
            }
        };
        compare(
                "the CPU per new value in ms, for a call and for bare ARQ",
                WARM_UP_PAIRS,
                shop::cpuMillisPerNewValue,
                () -> SelectorComparison.cpuMillisOfEach(CALLS, bare));
        long before = shop.client.counters().calls();
        shop.cpuMillisPerNewValue();
        System.out.printf(
                "requests to the registry during %d new values, including periodic polls: %d%n",
                CALLS, shop.client.counters().calls() - before);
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
                        () -> shop.describe(random.nextInt(PAYMENTS), ":card", random.nextInt(1_000)));
            }
        }
        changes.join();
        Arrays.sort(nanos);
        return nanos[nanos.length * 99 / 100] / 1e6;
    }

    /** A namespace with its caller. The other providers also have offers in euros. */
    private final class Shop implements AutoCloseable {

        private final RegistryClient client;
        private final Caller caller;

        Shop(int payments, int others) {
            String namespace = "shop-" + others;
            admin.namespaces().put(new NamespaceInfo(new Namespace(namespace), List.of()));
            this.client = InferenceBench.connect(address, namespace);
            IntStream.range(0, payments + others)
                    .parallel()
                    .forEach(i -> describe(i, i < payments ? ":card" : ":shipping", i));
            this.caller = Caller.of(SemanticCopy.of(client, Reasoning.rdfs().withTags()), CHEAPEST);
        }

        void describe(int provider, String type, int fee) {
            byte[] turtle = DESCRIPTION.formatted(provider, type, fee).getBytes(StandardCharsets.UTF_8);
            InferenceBench.register(
                    client,
                    1 + provider,
                    Description.read("provider.ttl", turtle).tags());
        }

        String call(int amount) {
            return caller.call(
                    CHEAPEST.with("amount", amount),
                    InferenceBench.PATIENCE,
                    Idempotency.IDEMPOTENT,
                    host -> host.instance().id().value());
        }

        double cpuMillisPerNewValue() {
            return SelectorComparison.cpuMillisOfEach(CALLS, i -> call(amounts.incrementAndGet()));
        }

        @Override
        public void close() {
            caller.close();
            client.close();
        }
    }
}
