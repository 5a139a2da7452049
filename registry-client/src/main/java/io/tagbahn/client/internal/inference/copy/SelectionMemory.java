// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.internal.inference.mirror.QueryQueue.Urgency;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Remembers the selections of a copy's calls and lookups until the state that they came from changes. Values that
 * come again stay longer, so that a flood of new ones does not displace them. Thread-safe.
 */
public final class SelectionMemory {
    private static final int NEWEST_MAX = 100;
    private static final int REPEATED_MAX = 1_000;

    /** The providers and hosts of all selections take at most 1/16 of the heap, at about 128 bytes each. */
    private static final long SIZE_MAX = Runtime.getRuntime().maxMemory() / 16 / 128;

    private record Key(SparqlSelector selector, Duration gracePeriod) {}

    private final Selections selections;
    private final Map<Key, RememberedSelection> byKey = new ConcurrentHashMap<>();
    private final AtomicLong addedSize = new AtomicLong();

    /** Oldest first, like the next one. */
    @GuardedBy("this")
    private final Deque<RememberedSelection> newest = new ArrayDeque<>();

    @GuardedBy("this")
    private final Deque<RememberedSelection> repeated = new ArrayDeque<>();

    public SelectionMemory(Selections selections) {
        this.selections = selections;
    }

    /**
     * Returns the current selection. It completes at once unless a query has to run or the copy lacks data, and
     * otherwise on a thread that must not block. Cancelling it skips a query that nobody else needs.
     *
     * @param gracePeriod how long hosts that have vanished are selected if no others qualify
     * @param patienceNanos how long it waits for a new selection, if the values have a former one
     */
    public CompletableFuture<SelectedHosts> select(
            SparqlSelector selector, Duration gracePeriod, Urgency urgency, long patienceNanos) {
        Key key = new Key(selector, gracePeriod);
        RememberedSelection selection = byKey.get(key);
        return (selection != null ? selection : add(key)).get(urgency, patienceNanos);
    }

    private synchronized RememberedSelection add(Key key) {
        RememberedSelection added = new RememberedSelection(
                key.selector(), selections, key.gracePeriod(), new SelectionHistory(null), this::selected);
        RememberedSelection known = byKey.putIfAbsent(key, added);
        if (known != null) {
            return known;
        }
        newest.add(added);
        if (newest.size() > NEWEST_MAX) {
            keepIfRepeated(newest.remove());
        }
        for (int i = 0; i < REPEATED_MAX && repeated.size() > REPEATED_MAX; i++) {
            keepIfRepeated(repeated.remove());
        }
        if (repeated.size() > REPEATED_MAX) {
            forget(repeated.remove());
        }
        return added;
    }

    @GuardedBy("this")
    private void keepIfRepeated(RememberedSelection selection) {
        if (selection.takeRepetition()) {
            repeated.add(selection);
        } else {
            forget(selection);
        }
    }

    private void forget(RememberedSelection selection) {
        byKey.remove(new Key(selection.selector(), selection.gracePeriod()), selection);
    }

    private void selected(RememberedSelection selection) {
        if (addedSize.addAndGet(selection.hostCount() + selection.providerCount()) > SIZE_MAX / 2) {
            shrink();
        }
    }

    /** Keeps the hosts of as many selections as fit half of the limit, and the results of queries in what is left. */
    private synchronized void shrink() {
        addedSize.set(0);
        // The times are read first, because they change during the sort.
        List<RememberedSelection> all = Stream.concat(repeated.stream(), newest.stream())
                .map(selection -> Map.entry(-selection.usedNanos(), selection))
                .sorted(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue)
                .toList();
        long size = 0;
        for (RememberedSelection selection : all) {
            if (size > SIZE_MAX / 2) {
                forget(selection);
                var _ = newest.remove(selection) || repeated.remove(selection);
            }
            size += selection.hostCount();
        }
        for (RememberedSelection selection : all) {
            if (size > SIZE_MAX / 2) {
                selection.forgetProviders();
            }
            size += selection.providerCount();
        }
    }
}
