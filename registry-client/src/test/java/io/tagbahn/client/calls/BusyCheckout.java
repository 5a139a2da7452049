// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.TestClients;
import io.tagbahn.model.Iri;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.lang.ref.Reference;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A process that uses a quarter of its heap itself, and keeps calling the cheapest payment provider. Its arguments are the registry and
 * the number of copies, each with one caller. It prints whether it is ready, and then answers each line of its input with one line.
 * With {@code -Dcache.percent}, its own data is a softly referenced cache of that size.
 */
final class BusyCheckout {

    static final String SHOP = "https://shop.example/ns#";

    private static final int BLOCK_BYTES = 16 << 10;

    private static final Set<String> FULL_COLLECTORS = Set.of("MarkSweepCompact", "PS MarkSweep", "G1 Old Generation");

    private final SparqlSelector cheapest = SparqlSelector.parse("PREFIX : <" + SHOP + ">" + """
            SELECT ?provider {
              ?provider a :payment ; :offers [ :currency ?currency ; :fee ?fee ]
            } ORDER BY ?fee LIMIT 1""");
    private final SparqlSelector inEuros = cheapest.with("currency", new Iri(SHOP + "EUR"));
    private final List<SemanticCopy> copies = new ArrayList<>();
    private final List<Caller> callers = new ArrayList<>();
    private final AtomicInteger failures = new AtomicInteger();

    private BusyCheckout(RegistryClient registry, int count) throws InterruptedException {
        for (int i = 0; i < count; i++) {
            copies.add(SemanticCopy.of(registry, Reasoning.rdfs().withTags()));
            callers.add(Caller.of(copies.get(i), cheapest));
        }
        for (Caller caller : callers) {
            if (!caller.awaitReady(PATIENCE)) {
                throw new IllegalStateException("the caller is not ready");
            }
        }
    }

    public static void main(String[] args) throws Exception {
        PrintStream answers = System.out;
        System.setOut(System.err);
        Integer cachePercent = Integer.getInteger("cache.percent");
        Object ownData = cachePercent == null ? blocks(25) : new SoftReference<>(blocks(cachePercent));
        try {
            BusyCheckout checkout = new BusyCheckout(TestClients.connect(args[0]), Integer.parseInt(args[1]));
            var calls = Executors.newSingleThreadScheduledExecutor()
                    .scheduleWithFixedDelay(checkout::pay, 0, 20, TimeUnit.MILLISECONDS);
            answers.println("ready");
            BufferedReader questions = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String line = questions.readLine(); line != null && !calls.isDone(); line = questions.readLine()) {
                answers.println(checkout.answer(line));
            }
        } catch (RegistryException e) {
            System.err.println("the checkout ends: " + e.getClass().getSimpleName());
            answers.println(e.getMessage());
        } finally {
            Reference.reachabilityFence(ownData);
        }
        System.exit(0);
    }

    private Object answer(String question) {
        return switch (question) {
            case "pay" -> pay();
            case "failures" -> failures;
            case "tags" -> copies.stream().mapToInt(SemanticCopy::size).min().orElseThrow();
            case "current" -> copies.stream().allMatch(this::isCurrent);
            case "free" -> freePercent();
            case "old" -> oldGenerationPercent();
            case "full" -> fullCollectionsDuringWork();
            case "stale" ->
                copies.stream()
                        .allMatch(copy -> copy.select(inEuros).freshness().stale());
            default -> throw new IllegalArgumentException(question);
        };
    }

    /** On a busy machine, a query among thousands of providers can take longer than a lookup waits. */
    private boolean isCurrent(SemanticCopy copy) {
        try {
            return !copy.select(inEuros).mayBeIncomplete();
        } catch (RegistryException e) {
            System.err.println("a lookup failed: " + e);
            return false;
        }
    }

    /** Returns the distinct services that the callers have called. */
    private List<String> pay() {
        return callers.stream().map(this::payWith).distinct().toList();
    }

    private String payWith(Caller caller) {
        try {
            return caller.call(
                    inEuros,
                    PATIENCE,
                    Idempotency.IDEMPOTENT,
                    host -> host.instance().serviceName().value());
        } catch (Exception e) {
            failures.incrementAndGet();
            System.err.println("a call failed: " + e);
            return "nobody";
        }
    }

    private static long freePercent() {
        Runtime runtime = Runtime.getRuntime();
        runtime.gc();
        return 100 - 100 * (runtime.totalMemory() - runtime.freeMemory()) / runtime.maxMemory();
    }

    private static byte[][] blocks(int heapPercent) {
        return new byte[(int) (Runtime.getRuntime().maxMemory() * heapPercent / 100 / BLOCK_BYTES)][BLOCK_BYTES];
    }

    /** Returns the live data as a part of the old generation. */
    private static long oldGenerationPercent() {
        long oldBytes = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .mapToLong(pool -> pool.getUsage().getMax())
                .max()
                .orElseThrow();
        Runtime runtime = Runtime.getRuntime();
        runtime.gc();
        return 100 * (runtime.totalMemory() - runtime.freeMemory()) / oldBytes;
    }

    /** Allocates five heaps of short-lived data, and returns how many full collections that took. */
    private static long fullCollectionsDuringWork() {
        long before = fullCollections();
        for (long bytes = 0; bytes < 5 * Runtime.getRuntime().maxMemory(); ) {
            bytes += (long) blocks(1).length * BLOCK_BYTES;
        }
        return fullCollections() - before;
    }

    private static long fullCollections() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> FULL_COLLECTORS.contains(collector.getName()))
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }
}
