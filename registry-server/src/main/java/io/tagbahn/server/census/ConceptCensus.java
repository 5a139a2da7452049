// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.census;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.ConceptInfo;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Statement;
import io.tagbahn.semantics.internal.closure.Concepts;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.read.ServiceCensus;
import io.tagbahn.server.protocol.GroupCount;
import io.tagbahn.server.protocol.Grouping;
import io.tagbahn.server.protocol.InstanceGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts the available instances of all concepts in one scan of a namespace. The homes count the instances that offer the same
 * terms, so no records are sent. Thread-safe.
 *
 * <p>A small namespace is scanned for each request. The counts of a large one are cached and refreshed in the background
 * (stale-while-revalidate), so that scanning takes at most a fifth of the time, however many consoles are open. If a
 * scan takes a second, counts are at most ten seconds old.
 */
public final class ConceptCensus {

    static final int UNCACHED_INSTANCES_MAX = 2_000;

    private static final int IDLE_PER_SCAN = 4;
    private static final Duration FRESH_MIN = Duration.ofSeconds(2);

    /** Once counts have been due for this long, a request waits for new ones. */
    private static final Duration STALE_MAX = Duration.ofSeconds(5);

    /**
     * @param byConcept omits the concepts that no registration offers, whatever its status
     * @param callable the concepts that have an instance which can take calls
     * @param termsByService omits the services that advertise no term
     * @param importAges the time since each import last renewed one of its leased copies
     * @param servicesByFormerName the first services that are registered under each former name, whatever their status
     * @param scanned the number of registrations, whatever they offer
     * @param dueNanos when cached counts should be refreshed
     */
    public record Counts(
            Concepts concepts,
            Map<Iri, Integer> byConcept,
            Set<Iri> callable,
            Map<String, Set<String>> termsByService,
            Map<String, Duration> importAges,
            Map<Iri, TreeSet<String>> servicesByFormerName,
            DegradedReason degradedReason,
            int scanned,
            long dueNanos) {}

    /** How long the counts of a namespace are kept after their last use. */
    private static final Duration IDLE_MAX = Duration.ofMinutes(5);

    private static final Duration SCAN_TIMEOUT = Duration.ofSeconds(30);

    /** Has the homes count the instances of the namespace. */
    interface Homes {
        CompletionStage<ServiceCensus.Groups> count(Grouping grouping, long deadlineNanos);
    }

    private final Homes homes;
    private final LongSupplier ticker;

    @GuardedBy("this")
    private @Nullable Counts last;

    @GuardedBy("this")
    private @Nullable Scan running;

    ConceptCensus(Homes homes, LongSupplier ticker) {
        this.homes = homes;
        this.ticker = ticker;
    }

    /** Returns the census of each namespace. One is created on first use. */
    public static Function<Namespace, ConceptCensus> byNamespace(Supplier<Cluster> cluster, LongSupplier ticker) {
        LoadingCache<Namespace, ConceptCensus> censuses = Caffeine.newBuilder()
                .executor(Runnable::run)
                .ticker(ticker::getAsLong)
                .expireAfterAccess(IDLE_MAX)
                .build(namespace -> new ConceptCensus(
                        (grouping, deadlineNanos) ->
                                cluster.get().census(namespace, deadlineNanos).count(grouping),
                        ticker));
        return censuses::get;
    }

    /** @param executor does the counting, which must not run on the thread that completes a page */
    public CompletionStage<Counts> counts(Concepts concepts, Executor executor) {
        Scan scan = new Scan(concepts, executor);
        CompletionStage<Counts> result = scan.done;
        synchronized (this) {
            Counts known = last;
            if (known == null || known.scanned() > UNCACHED_INSTANCES_MAX) {
                Scan shared = running != null && running.concepts.equals(concepts) ? running : null;
                long overdueNanos = known != null && known.concepts().equals(concepts)
                        ? ticker.getAsLong() - known.dueNanos()
                        : Long.MAX_VALUE;
                if (known != null && overdueNanos < STALE_MAX.toNanos()) {
                    result = CompletableFuture.completedFuture(known);
                } else if (shared != null) {
                    result = shared.done;
                }
                if (shared != null || overdueNanos < 0) {
                    return result;
                }
                running = scan;
            }
        }
        scan.start();
        return result;
    }

    private synchronized void ended(Scan scan, @Nullable Counts counts) {
        if (scan.equals(running)) {
            running = null;
        }
        if (counts != null) {
            last = counts;
        }
    }

    /** One count at the homes. Groups that advertise the same terms are added up. */
    private final class Scan {

        private final Concepts concepts;
        private final Executor executor;
        private final CompletableFuture<Counts> done = new CompletableFuture<>();
        private final long startedNanos = ticker.getAsLong();
        private final Map<Set<String>, Integer> byTerms = new HashMap<>();
        private final Set<String> callableTerms = new HashSet<>();
        private final Map<Iri, TreeSet<String>> servicesByFormerName = new HashMap<>();
        private final Map<String, Set<String>> termsByService = new HashMap<>();
        private final Map<String, Duration> importAges = new HashMap<>();
        private int scanned;

        Scan(Concepts concepts, Executor executor) {
            this.concepts = concepts;
            this.executor = executor;
        }

        void start() {
            CompletableFuture.completedStage(concepts)
                    .thenApplyAsync(known -> Grouping.byTerms(known.advertisable()), executor)
                    .thenCompose(grouping -> homes.count(grouping, startedNanos + SCAN_TIMEOUT.toNanos()))
                    .thenApplyAsync(
                            groups -> {
                                groups.counts().forEach(this::add);
                                return total(groups.degradedReason());
                            },
                            executor)
                    .whenComplete((counts, error) -> {
                        ended(this, counts);
                        if (error == null) {
                            done.complete(counts);
                        } else {
                            done.completeExceptionally(Futures.cause(error));
                        }
                    });
        }

        private void add(InstanceGroup group, GroupCount count) {
            scanned += count.counts().total();
            String service = group.service();
            List<String> tags = new ArrayList<>(group.tags());
            // The subject of "S a C" makes no difference, so the homes leave it out.
            group.classes().forEach(type -> tags.add("<> " + Statement.RDF_TYPE.ntriples() + " <" + type + ">"));
            Set<String> terms = concepts.advertisedTerms(service, tags);
            byTerms.merge(terms, count.counts().up(), Integer::sum);
            if (count.counts().callable() > 0) {
                callableTerms.addAll(terms);
            }
            if (!terms.isEmpty()) {
                termsByService
                        .computeIfAbsent(service, first -> new HashSet<>(2))
                        .addAll(terms);
            }
            group.importName()
                    .ifPresent(source -> importAges.merge(
                            source,
                            Duration.ofMillis(count.ageMillis()),
                            BinaryOperator.minBy(Comparator.naturalOrder())));
            for (Iri former : concepts.formerNamesAmong(terms)) {
                TreeSet<String> services = servicesByFormerName.computeIfAbsent(former, first -> new TreeSet<>());
                if (services.add(service) && services.size() > ConceptInfo.RELATIVES_MAX) {
                    services.pollLast();
                }
            }
        }

        private Counts total(DegradedReason reason) {
            Map<String, Set<Iri>> offeredByTerm = new HashMap<>();
            Map<Iri, Integer> byConcept = new HashMap<>();
            byTerms.forEach((terms, instances) -> terms.stream()
                    .flatMap(term ->
                            offeredByTerm.computeIfAbsent(term, one -> concepts.offeredThrough(Set.of(one))).stream())
                    .distinct()
                    .forEach(concept -> byConcept.merge(concept, instances, Integer::sum)));
            long nowNanos = ticker.getAsLong();
            long freshNanos = reason == DegradedReason.INCOMPLETE ? 0 : IDLE_PER_SCAN * (nowNanos - startedNanos);
            return new Counts(
                    concepts,
                    byConcept,
                    concepts.offeredThrough(callableTerms),
                    termsByService,
                    importAges,
                    servicesByFormerName,
                    reason,
                    scanned,
                    nowNanos + Math.max(FRESH_MIN.toNanos(), freshNanos));
        }
    }
}
