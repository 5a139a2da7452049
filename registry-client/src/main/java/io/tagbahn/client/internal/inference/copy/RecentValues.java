// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.internal.inference.reports.QueryReports;
import io.tagbahn.client.internal.inference.reports.RepeatedSelections;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Remembers the last sets of values that a copy was asked, and reports their selections again after the facts have
 * changed. Otherwise, the report of a value that is rarely asked would block the drain of a provider that has a
 * successor.
 *
 * <p>A change takes two reviews. The second ends with a cutoff, which outdates all reports up to the end of the first.
 * Replicas of a caller share their reports, and each has had a review of its own between those two times, so their
 * values keep counting.
 *
 * <p>Thread-safe, but only one review may run at a time.
 */
public final class RecentValues {

    private static final int VALUES_MAX = 1_000;

    /** Old values are forgotten in batches of this size, because that takes a sort. */
    private static final int SURPLUS_MAX = 250;

    private record Use(SparqlSelector selector, long nanos) {}

    private final ClientContext runtime;
    private final QueryReports reports;
    private final Function<SparqlSelector, CompletableFuture<QueryReports.Selected>> judge;

    @GuardedBy("this")
    private final Map<SparqlSelector, LongSupplier> lastUses = new LinkedHashMap<>();

    private volatile long reviewedChanges;
    private volatile OptionalLong cutoffMillis = OptionalLong.empty();

    /** @param judge finds the present selection of a selector */
    public RecentValues(
            ClientContext runtime,
            QueryReports reports,
            Function<SparqlSelector, CompletableFuture<QueryReports.Selected>> judge) {
        this.runtime = runtime;
        this.reports = reports;
        this.judge = judge;
    }

    /** @param lastUse supplies the time of the last use, which may be later than this call */
    synchronized void remember(SparqlSelector selector, LongSupplier lastUse) {
        lastUses.put(selector, lastUse);
        if (lastUses.size() > VALUES_MAX + SURPLUS_MAX) {
            var _ = lastUsedFirst();
        }
    }

    /** Also forgets the values beyond the limit. */
    private synchronized List<Use> lastUsedFirst() {
        List<Use> uses = new ArrayList<>(lastUses.size());
        lastUses.forEach((selector, nanos) -> uses.add(new Use(selector, nanos.getAsLong())));
        uses.sort(Comparator.comparingLong(Use::nanos).reversed());
        while (uses.size() > VALUES_MAX) {
            lastUses.remove(uses.removeLast().selector());
        }
        return uses;
    }

    /**
     * Reports the values again if that is due, one at a time. If a review fails, the next one repeats it.
     *
     * @param changes how often the facts have changed so far
     */
    public CompletableFuture<Void> review(long changes) {
        boolean hasChanged = changes != reviewedChanges;
        CompletableFuture<Void> steps = CompletableFuture.completedFuture(null);
        if (!hasChanged && cutoffMillis.isEmpty()) {
            return steps;
        }
        List<Use> uses = lastUsedFirst();
        RepeatedSelections repeated = new RepeatedSelections();
        AtomicBoolean isCurrent = new AtomicBoolean(true);
        for (Use use : uses) {
            steps = steps.thenCompose(before -> judge.apply(use.selector()))
                    .thenComposeAsync(
                            selected -> {
                                if (selected.lag().lacksAnyChange()) {
                                    isCurrent.set(false);
                                }
                                return repeated.isRedundant(
                                                use.selector(),
                                                selected,
                                                runtime.nanos().getAsLong())
                                        ? CompletableFuture.completedFuture(null)
                                        : reports.resend(use.selector(), selected, idleTime(use));
                            },
                            runtime.inference());
        }
        return steps.thenCompose(before -> sendCutoffs(uses)).thenRun(() -> {
            cutoffMillis = hasChanged ? reports.nodeMillis() : OptionalLong.empty();
            if (isCurrent.get()) {
                reviewedChanges = changes;
            }
        });
    }

    private CompletableFuture<Void> sendCutoffs(List<Use> uses) {
        OptionalLong atMillis = cutoffMillis;
        Collection<List<Use>> byQuery = uses.stream()
                .collect(Collectors.groupingBy(
                        use -> Map.entry(use.selector().text(), use.selector().hasTies())))
                .values();
        CompletableFuture<Void> steps = CompletableFuture.completedFuture(null);
        for (List<Use> values : byQuery) {
            if (atMillis.isPresent() && values.size() > 1) {
                Use last = values.get(0);
                steps = steps.thenCompose(
                        before -> reports.cutOff(last.selector(), atMillis.getAsLong(), idleTime(last)));
            }
        }
        return steps;
    }

    private Duration idleTime(Use use) {
        return Duration.ofNanos(Math.max(0, runtime.nanos().getAsLong() - use.nanos()));
    }
}
