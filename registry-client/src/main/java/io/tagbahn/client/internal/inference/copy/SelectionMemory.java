// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import io.tagbahn.client.internal.inference.mirror.QueryQueue.Urgency;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

/**
 * Remembers the selections of a caller, or of the lookups of a copy, until the state that they came from changes.
 * Thread-safe.
 */
public final class SelectionMemory {
    /** The sets of values that stay. As many others are forgotten at once, because that takes a sort. */
    private static final int VALUES_MAX = 100;

    /** The same for the providers and hosts of all selections. */
    private static final int SIZE_MAX = 50_000;

    private record Usage(RememberedSelection selection, boolean isRepeated, long idleNanos) {}

    private final Selections selections;
    private final Duration gracePeriod;
    private final BiConsumer<SparqlSelector, SelectedHosts> listener;
    private final Map<SparqlSelector, RememberedSelection> bySelector = new ConcurrentHashMap<>();
    private final AtomicLong addedSize = new AtomicLong();

    /**
     * @param gracePeriod how long hosts that have vanished are selected if no others qualify
     * @param listener called with each new selection
     */
    public SelectionMemory(
            Selections selections, Duration gracePeriod, BiConsumer<SparqlSelector, SelectedHosts> listener) {
        this.selections = selections;
        this.gracePeriod = gracePeriod;
        this.listener = listener;
    }

    /**
     * Returns the current selection. It completes at once unless a query has to run or the copy lacks data, and
     * otherwise on a thread that must not block. Cancelling it skips a query that nobody else needs.
     *
     * @param patienceNanos how long it waits for a new selection, if the values have a former one
     */
    public CompletableFuture<SelectedHosts> select(SparqlSelector selector, Urgency urgency, long patienceNanos) {
        RememberedSelection selection = bySelector.get(selector);
        if (selection == null) {
            if (bySelector.size() >= 2 * VALUES_MAX) {
                forgetSurplus();
            }
            selection = bySelector.computeIfAbsent(
                    selector,
                    _ -> new RememberedSelection(
                            selector, selections, gracePeriod, new SelectionHistory(null), this::selected));
        }
        return selection.get(urgency, patienceNanos);
    }

    private void selected(RememberedSelection selection, SelectedHosts hosts) {
        listener.accept(selection.selector(), hosts);
        if (addedSize.addAndGet(selection.size()) > SIZE_MAX) {
            forgetSurplus();
        }
    }

    /** Prefers the values that have come again, so that a flood of new ones does not displace them. */
    private synchronized void forgetSurplus() {
        addedSize.set(0);
        long nowNanos = selections.nowNanos();
        List<Usage> usages = new ArrayList<>();
        bySelector
                .values()
                .forEach(each -> usages.add(new Usage(each, each.isRepeated(), nowNanos - each.usedNanos())));
        usages.sort(Comparator.comparing(Usage::isRepeated).reversed().thenComparingLong(Usage::idleNanos));
        boolean isFull = usages.size() >= 2 * VALUES_MAX;
        long size = 0;
        for (int i = 0; i < usages.size(); i++) {
            RememberedSelection selection = usages.get(i).selection();
            if (size > SIZE_MAX || (isFull && i >= VALUES_MAX)) {
                bySelector.remove(selection.selector(), selection);
            }
            size += selection.size();
        }
    }
}
