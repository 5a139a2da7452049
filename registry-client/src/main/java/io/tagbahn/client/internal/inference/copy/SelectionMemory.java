// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.internal.inference.mirror.QueryQueue.Urgency;
import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Remembers the selections of a copy's calls and lookups until the state that they came from changes, or until they
 * expire. Values that come again stay longer, so that a flood of new ones does not displace them. They are also
 * selected again right after a change, because their calls would otherwise all wait for their queries at once.
 * Thread-safe.
 */
public final class SelectionMemory {
    private static final int NEWEST_MAX = 100;
    private static final int REPEATED_MAX = 1_000;

    /** The providers and hosts of all selections take at most 1/16 of the heap, at about 128 bytes each. */
    private static final long SIZE_MAX = Runtime.getRuntime().maxMemory() / 16 / 128;

    /** After a change, so many repeated values are selected again ahead of their calls, unless they are idle. */
    private static final int REFRESHED_MAX = 100;

    private static final Duration IDLE_AFTER = Duration.ofMinutes(5);

    /** The same if only the time has changed. */
    private static final Duration TIMED_IDLE_AFTER = Duration.ofSeconds(15);

    private record Key(SparqlSelector selector, Duration gracePeriod) {}

    private final SelectionPipeline pipeline;
    private final RegistryCopy data;
    private final CoalescingTask refreshTask;
    private final AtomicBoolean isTickScheduled = new AtomicBoolean();
    private final Map<Key, RememberedSelection> byKey = new ConcurrentHashMap<>();
    private final AtomicLong addedSize = new AtomicLong();

    /** Oldest first, like the next one. */
    @GuardedBy("this")
    private final Deque<RememberedSelection> newest = new ArrayDeque<>();

    @GuardedBy("this")
    private final Deque<RememberedSelection> repeated = new ArrayDeque<>();

    public SelectionMemory(SelectionPipeline pipeline, RegistryCopy data) {
        this.pipeline = pipeline;
        this.data = data;
        this.refreshTask = new CoalescingTask(data.thread(), data.client().timer(), this::refresh);
    }

    /**
     * Returns the current selection, or the former providers while a query replaces them. With neither, it completes
     * later, on a thread that must not block. Cancelling it skips a query that nobody else needs.
     *
     * @param gracePeriod how long hosts that have vanished are selected if no others qualify
     * @param isRetry whether the same call has asked before, which is no repetition of the values
     */
    public CompletableFuture<SelectedHosts> select(
            SparqlSelector selector, Duration gracePeriod, Urgency urgency, boolean isRetry) {
        Key key = new Key(selector, gracePeriod);
        RememberedSelection selection = byKey.get(key);
        return (selection != null ? selection : add(key)).get(urgency, isRetry);
    }

    private synchronized RememberedSelection add(Key key) {
        RememberedSelection added = new RememberedSelection(
                key.selector(), pipeline, key.gracePeriod(), new SelectionHistory(null), this::selected);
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

    /** Call it after each change of the copy. */
    public void refreshSoon() {
        refreshTask.request();
    }

    private void refresh() {
        long nowNanos = pipeline.nowNanos();
        List<RememberedSelection> refreshed = lastUsedFirst().stream()
                .filter(each -> each.isRepeated()
                        && nowNanos - each.usedNanos() < IDLE_AFTER.toNanos()
                        && data.covers(each.selector()))
                .limit(REFRESHED_MAX)
                .toList();
        for (RememberedSelection each : refreshed) {
            boolean followsTime = nowNanos - each.usedNanos() < TIMED_IDLE_AFTER.toNanos();
            each.refresh(nowNanos, followsTime);
            if (followsTime && each.last().filter(SelectedHosts::isTimed).isPresent()) {
                refreshLater();
            }
        }
    }

    private void refreshLater() {
        if (!isTickScheduled.getAndSet(true)) {
            data.client().polling().after(SelectedHosts.TIMED_LIFETIME.dividedBy(2), () -> {
                isTickScheduled.set(false);
                refreshSoon();
            });
        }
    }

    private synchronized List<RememberedSelection> lastUsedFirst() {
        // The times are read first, because they change during the sort.
        return Stream.concat(repeated.stream(), newest.stream())
                .map(selection -> Map.entry(-selection.usedNanos(), selection))
                .sorted(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue)
                .toList();
    }

    private void selected(RememberedSelection selection) {
        if (selection.isRepeated()
                && selection
                        .last()
                        .filter(hosts -> hosts.isOutdated() || hosts.isTimed())
                        .isPresent()) {
            refreshLater();
        }
        if (addedSize.addAndGet(selection.hostCount() + selection.providerCount()) > SIZE_MAX / 2) {
            shrink();
        }
    }

    /** Keeps the hosts of as many selections as fit half of the limit, and the results of queries in what is left. */
    private synchronized void shrink() {
        addedSize.set(0);
        List<RememberedSelection> all = lastUsedFirst();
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
