// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.lab.measure;

import io.tagbahn.client.OntologyFile;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.RdfFormat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Measures what one changed description costs a caller or a node, for {@link InferenceBench}. A selected provider changes its fee, and the
 * next change waits until the caller has selected the new version. Each caller has a namespace of its own, so that it is idle
 * while another one is measured.
 */
final class DescriptionChanges {

    /** In the order in which they run. DBpedia's ontology comes last, because it stays in the registry. */
    static final List<String> ROWS = List.of("rdfs", "rules", "node", "heap", "dbpedia");

    private static final int FEW = 1_000;
    private static final int MANY = 10_000;
    private static final int HEAP_CHANGES = 100_000;
    private static final int HEAP_BATCH = 100;
    private static final Duration WARM_UP = Duration.ofSeconds(10);
    private static final Duration SAMPLE = Duration.ofMillis(1_500);
    private static final String TEN_STATEMENTS = InferenceBench.PREFIX + """
            :pay-%1$s a :card ; :settlementDays %2$s ; :accepts :%3$s, :USD ;
                :offers [ :currency :%3$s ; :fee %4$s ], [ :currency :USD ; :fee 0.40 ] .
            """;

    private final RegistryClient client;
    private final String address;
    private final NodeSelections node;
    private final Path launcher;
    private final Optional<Path> other;
    private final Map<String, Fleet> fleets = new HashMap<>();
    private final AtomicInteger versions = new AtomicInteger();

    DescriptionChanges(
            RegistryClient client, String address, NodeSelections node, Path launcher, Optional<Path> other) {
        this.client = client;
        this.address = address;
        this.node = node;
        this.launcher = launcher;
        this.other = other;
    }

    void run(List<String> rows) throws IOException {
        try {
            for (String row : ROWS.stream().filter(rows::contains).toList()) {
                System.out.println(row + ":");
                switch (row) {
                    case "heap" -> measureHeap();
                    case "node" -> compareNode();
                    case "dbpedia" -> {
                        client.ontologies()
                                .put(new OntologyFile(
                                        new Iri(InferenceBench.DBO), RdfFormat.TURTLE, InferenceBench.dbpedia()));
                        compareChanges(row);
                    }
                    default -> {
                        compareChanges(row);
                        if (other.isPresent()) {
                            compareFirstAnswers(row, other.get());
                        }
                    }
                }
            }
        } finally {
            fleets.values().forEach(fleet -> fleet.registry.close());
        }
    }

    private Fleet fleet(String namespace, int size) {
        return fleets.computeIfAbsent(namespace, first -> new Fleet(namespace, size));
    }

    /** A process that selects among the providers. */
    interface Follower {

        /** Waits until it selects a provider whose IRI contains this text. */
        void awaitProvider(String iri) throws IOException;

        double cpuMillis();
    }

    /** The node's time includes the registration and every request that waits for the new version. */
    private record FollowingNode(NodeSelections node, Fleet fleet) implements Follower {

        /** The limit is what the caller's query selects. A node shows no versions, so the fee stands for one. */
        private static final String QUERY = MeasuredCaller.QUERY.replace("SELECT ?provider", "SELECT ?provider ?fee")
                + "LIMIT " + MeasuredCaller.SELECTED;

        @Override
        public void awaitProvider(String iri) {
            String fee = "\"fee\":\"" + fleet.lastFee + "\"";
            MeasuredCaller.await(() -> node.overHttp(fleet.namespace, QUERY, Map.of()), json -> json.contains(fee));
        }

        @Override
        public double cpuMillis() {
            return node.cpuMillis();
        }
    }

    private record Variant<F extends Follower>(String name, Fleet fleet, F caller) {

        Variant<F> warmUp() throws IOException {
            System.out.print("warm-up, ");
            cpuMillisPerChange(WARM_UP);
            return this;
        }

        /** Makes at least one change, and returns the caller's CPU time for each. */
        double cpuMillisPerChange(Duration time) throws IOException {
            long endNanos = System.nanoTime() + time.toNanos();
            double before = caller.cpuMillis();
            int changes = 0;
            do {
                caller.awaitProvider(fleet.change(changes++ % MeasuredCaller.SELECTED));
            } while (System.nanoTime() - endNanos < 0);
            double each = (caller.cpuMillis() - before) / changes;
            System.out.printf("%s: %.2f ms of CPU for each of %d changes%n", name, each, changes);
            return each;
        }
    }

    private Variant<MeasuredCaller> warmUp(String name, Fleet fleet, Path build, String row) throws IOException {
        return new Variant<>(name, fleet, new MeasuredCaller(build, address, fleet.namespace, row)).warmUp();
    }

    private void compareNode() throws IOException {
        Fleet fleet = fleet("node", MANY);
        FollowingNode following = new FollowingNode(node, fleet);
        following.awaitProvider(fleet.change(0));
        Variant<FollowingNode> onNode = new Variant<>("the node", fleet, following).warmUp();
        Variant<MeasuredCaller> inJava = warmUp("a Java caller", fleet("many", MANY), launcher, "rdfs");
        try {
            double[][] ratios = new double[1][InferenceBench.PAIRS];
            for (int pair = 0; pair < InferenceBench.PAIRS; pair++) {
                ratios[0][pair] = onNode.cpuMillisPerChange(SAMPLE) / inJava.cpuMillisPerChange(SAMPLE);
            }
            InferenceBench.printRatios(List.of("the node's CPU per change, against a Java caller"), ratios);
        } finally {
            inJava.caller().close();
        }
    }

    private void compareChanges(String row) throws IOException {
        List<Variant<MeasuredCaller>> baselines = new ArrayList<>();
        Variant<MeasuredCaller> many = warmUp(MANY + " descriptions", fleet("many", MANY), launcher, row);
        try {
            baselines.add(warmUp(FEW + " descriptions", fleet("few", FEW), launcher, row));
            if (other.isPresent()) {
                baselines.add(warmUp("the other client", fleet("other", MANY), other.get(), row));
            }
            double[][] ratios = new double[baselines.size()][InferenceBench.PAIRS];
            for (int pair = 0; pair < InferenceBench.PAIRS; pair++) {
                double cpuMillis = many.cpuMillisPerChange(SAMPLE);
                for (int i = 0; i < ratios.length; i++) {
                    ratios[i][pair] = cpuMillis / baselines.get(i).cpuMillisPerChange(SAMPLE);
                }
            }
            InferenceBench.printRatios(
                    baselines.stream()
                            .map(baseline -> "the CPU per change, against " + baseline.name())
                            .toList(),
                    ratios);
        } finally {
            many.caller().close();
            baselines.forEach(baseline -> baseline.caller().close());
        }
    }

    private record FirstAnswer(double cpuMillis, double liveMib) {}

    private void compareFirstAnswers(String row, Path baseline) throws IOException {
        double[][] ratios = new double[2][InferenceBench.PAIRS];
        for (int pair = 0; pair < InferenceBench.PAIRS; pair++) {
            FirstAnswer before = measureFirstAnswer(baseline, row);
            FirstAnswer after = measureFirstAnswer(launcher, row);
            System.out.printf(
                    "first answer: %.0f ms of CPU and %.1f MiB; the other client: %.0f ms and %.1f MiB%n",
                    after.cpuMillis(), after.liveMib(), before.cpuMillis(), before.liveMib());
            ratios[0][pair] = after.cpuMillis() / before.cpuMillis();
            ratios[1][pair] = after.liveMib() / before.liveMib();
        }
        InferenceBench.printRatios(List.of("the first answer's CPU", "the live heap"), ratios);
    }

    private FirstAnswer measureFirstAnswer(Path build, String row) throws IOException {
        try (MeasuredCaller caller = new MeasuredCaller(build, address, fleet("many", MANY).namespace, row)) {
            return new FirstAnswer(caller.cpuMillis(), caller.liveMib());
        }
    }

    /** A batch changes no provider twice, and ends with a selected one. The caller therefore sees every version. */
    private void measureHeap() throws IOException {
        Fleet fleet = fleet("few", FEW);
        try (MeasuredCaller caller = new MeasuredCaller(launcher, address, fleet.namespace, "rdfs")) {
            for (int changes = HEAP_BATCH; changes <= HEAP_CHANGES; changes += HEAP_BATCH) {
                IntStream.range(changes + 1, changes + HEAP_BATCH).parallel().forEach(i -> fleet.change(i % FEW));
                caller.awaitProvider(fleet.change(0));
                if (changes == FEW || changes % (HEAP_CHANGES / 5) == 0) {
                    System.out.printf("%.1f MiB of live heap after %d changes%n", caller.liveMib(), changes);
                }
            }
        }
    }

    /** The providers of one namespace. */
    private final class Fleet {
        private final String namespace;
        private final RegistryClient registry;
        private volatile String lastFee = "";

        Fleet(String namespace, int size) {
            client.namespaces().put(new NamespaceInfo(new Namespace(namespace), List.of()));
            this.namespace = namespace;
            this.registry = InferenceBench.connect(address, namespace);
            IntStream.range(0, size).parallel().forEach(this::change);
        }

        /** Registers a provider with a new fee, and returns the IRI of that version. */
        String change(int provider) {
            boolean isSelected = provider < MeasuredCaller.SELECTED;
            String fee = "0." + versions.incrementAndGet() + "1";
            lastFee = fee;
            String turtle = TEN_STATEMENTS.formatted(
                    provider, isSelected ? 1 : 3 + provider % 20, isSelected ? "CHF" : "EUR", fee);
            Description description = Description.read("provider.ttl", turtle.getBytes(StandardCharsets.UTF_8));
            InferenceBench.register(registry, 1 + provider, description.tags());
            return description.provider().value();
        }
    }
}
