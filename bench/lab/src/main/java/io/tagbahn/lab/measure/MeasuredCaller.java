// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.lab.measure;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** A JVM that does nothing but follow one query, so that all of its CPU time counts. It uses only the API of release 0.4.0. */
final class MeasuredCaller implements DescriptionChanges.Follower, AutoCloseable {

    /** The number of providers that either query selects, however many there are. */
    static final int SELECTED = 20;

    private static final String HEAP = "heap";
    private static final long POLL_NANOS = Duration.ofMillis(2).toNanos();
    static final String QUERY = "PREFIX : <" + InferenceBench.SHOP + ">\n" + """
            SELECT ?provider WHERE {
              ?offer :currency :CHF ; :fee ?fee . ?provider :offers ?offer ; a :payment ; :settlementDays ?days .
              FILTER (?days <= 2)
            } ORDER BY ?fee
            """;

    private final Process process;
    private final PrintWriter requests;

    /** Starts a JVM with the jars of the launcher's distribution, and waits for its first answer. */
    MeasuredCaller(Path launcher, String address, String namespace, String row) throws IOException {
        List<String> options = new ArrayList<>(
                List.of(System.getProperty("caller.options", "-Xmx1g").split(" ", -1)));
        options.addAll(List.of("-cp", InferenceBench.classPath(launcher)));
        this.process = InferenceBench.startJvm(options, "--child", address, namespace, row);
        this.requests = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), /* autoFlush= */ true);
        awaitProvider(InferenceBench.SHOP);
    }

    @Override
    public void awaitProvider(String iri) throws IOException {
        requests.println(iri);
        InferenceBench.firstLine(process);
    }

    @Override
    public double cpuMillis() {
        return InferenceBench.cpuMillis(process.toHandle());
    }

    double liveMib() throws IOException {
        requests.println(HEAP);
        return Double.parseDouble(InferenceBench.firstLine(process)) / (1 << 20);
    }

    @Override
    public void close() {
        requests.close();
        process.onExit().join();
    }

    /** Runs in the new JVM, and answers each line of its input. */
    static void serve(RegistryClient client, String row) throws IOException {
        boolean hasRules = row.equals("rules");
        Reasoning reasoning = hasRules
                ? Reasoning.rules("fast.rules", InferenceBench.FAST_RULE.getBytes(StandardCharsets.UTF_8))
                : Reasoning.rdfs();
        SparqlSelector selector = SparqlSelector.parse(QUERY);
        MatchQuery concept = MatchQuery.parse(InferenceBench.SHOP + "fast-payment");
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (SemanticCopy copy = SemanticCopy.of(client, reasoning.withTags())) {
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                if (line.equals(HEAP)) {
                    ManagementFactory.getMemoryMXBean().gc();
                } else {
                    String iri = line;
                    await(
                            () -> hasRules ? copy.discover(concept) : copy.select(selector),
                            answer -> selects(answer, iri));
                }
                System.out.println(Runtime.getRuntime().totalMemory()
                        - Runtime.getRuntime().freeMemory());
            }
        }
    }

    /** Repeats a query until it has the expected answer. */
    static <T> void await(Supplier<T> query, Predicate<T> isExpected) {
        long beganNanos = System.nanoTime();
        for (T answer = query.get(); !isExpected.test(answer); answer = query.get()) {
            long waitedNanos = System.nanoTime() - beganNanos;
            if (waitedNanos > InferenceBench.PATIENCE.toNanos()) {
                throw new IllegalStateException("the change is not in the answer: " + answer);
            }
            LockSupport.parkNanos(POLL_NANOS + waitedNanos / 8); // a long wait must not add CPU time
        }
    }

    private static boolean selects(SemanticAnswer answer, String iri) {
        return answer.matches().size() == SELECTED
                && answer.matches().stream().anyMatch(match -> match.tag().contains(iri));
    }
}
