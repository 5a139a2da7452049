// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.internal.inference.mirror.QueryQueue.Urgency;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The last selection of one set of values. Once it is no longer current, the next use makes a new one, which all who
 * ask meanwhile share. If that takes too long or fails, the former providers stand in. Thread-safe.
 */
final class RememberedSelection {
    private final SparqlSelector selector;
    private final Selections selections;
    private final Duration gracePeriod;
    private final SelectionHistory history;
    private final Consumer<RememberedSelection> listener;
    private volatile boolean isRepeated;

    /** Complete, unless it is null. */
    private volatile @Nullable CompletableFuture<SelectedHosts> last;

    @GuardedBy("this")
    private @Nullable CompletableFuture<SelectedHosts> pending;

    @GuardedBy("this")
    private long pendingSinceNanos;

    @GuardedBy("this")
    private int waiters;

    /** @param listener called with each new selection */
    RememberedSelection(
            SparqlSelector selector,
            Selections selections,
            Duration gracePeriod,
            SelectionHistory history,
            Consumer<RememberedSelection> listener) {
        this.selector = selector;
        this.selections = selections;
        this.gracePeriod = gracePeriod;
        this.history = history;
        this.listener = listener;
    }

    /** See {@link SelectionMemory#select}. */
    CompletableFuture<SelectedHosts> get(Urgency urgency, long patienceNanos) {
        long nowNanos = selections.nowNanos();
        history.usedNanos.lazySet(nowNanos);
        CompletableFuture<SelectedHosts> former = last;
        if (former != null) {
            if (!isRepeated) {
                isRepeated = true;
            }
            if (former.resultNow().isCurrent(nowNanos)) {
                return former;
            }
        }
        CompletableFuture<SelectedHosts> shared;
        boolean isFirst;
        long leftNanos;
        synchronized (this) {
            isFirst = pending == null;
            shared = pending == null ? new CompletableFuture<>() : pending;
            pending = shared;
            waiters = isFirst ? 1 : waiters + 1;
            pendingSinceNanos = isFirst ? nowNanos : pendingSinceNanos;
            // The copy that will replace the hosts from the cache file may still be starting.
            leftNanos = history.saved != null ? 0 : pendingSinceNanos + patienceNanos - nowNanos;
        }
        if (isFirst) {
            CompletableFuture<SelectedHosts> run = selections.select(selector, history, gracePeriod, urgency);
            var _ = run.whenComplete((hosts, error) -> finish(shared, hosts, error));
            var _ = shared.isDone() ? shared : Futures.cancelling(run, shared);
        }
        return shared.isDone() ? shared : await(shared, former != null, leftNanos);
    }

    private CompletableFuture<SelectedHosts> await(
            CompletableFuture<SelectedHosts> shared, boolean hasFormer, long leftNanos) {
        CompletableFuture<SelectedHosts> own = shared.copy();
        if (hasFormer) {
            selections.unlessDone(own, leftNanos, () -> standIn(Optional.empty()));
        } else {
            var _ = own.whenComplete((_, _) -> leave(shared));
        }
        return own;
    }

    /** Skips the query of new values once nobody waits for it. */
    private void leave(CompletableFuture<SelectedHosts> shared) {
        synchronized (this) {
            if (!shared.equals(pending) || --waiters > 0) {
                return;
            }
            pending = null;
        }
        shared.cancel(false);
    }

    private void finish(
            CompletableFuture<SelectedHosts> shared, @Nullable SelectedHosts hosts, @Nullable Throwable error) {
        if (hosts != null) {
            last = CompletableFuture.completedFuture(hosts);
        }
        synchronized (this) {
            pending = shared.equals(pending) ? null : pending;
        }
        if (hosts != null) {
            listener.accept(this);
            shared.complete(hosts);
        } else {
            standIn(Optional.ofNullable(error).map(Futures::cause))
                    .ifPresentOrElse(shared::complete, () -> shared.completeExceptionally(error));
        }
    }

    private Optional<SelectedHosts> standIn(Optional<Throwable> failure) {
        CompletableFuture<SelectedHosts> former = last;
        return former == null || history.saved != null
                ? Optional.ofNullable(former).map(CompletableFuture::resultNow)
                : selections.standIn(selector, history, gracePeriod, failure);
    }

    SparqlSelector selector() {
        return selector;
    }

    long usedNanos() {
        return history.usedNanos.get();
    }

    Duration gracePeriod() {
        return gracePeriod;
    }

    /** Returns whether the values have come again since the last call of this method. */
    boolean takeRepetition() {
        boolean wasRepeated = isRepeated;
        isRepeated = false;
        return wasRepeated;
    }

    int hostCount() {
        CompletableFuture<SelectedHosts> former = last;
        return former == null ? 0 : former.resultNow().ranking().rows().size();
    }

    /** Returns the number of providers in the results of its query. */
    int providerCount() {
        int count = 0;
        for (QueryResults each : history.results.values()) {
            count += each.size();
        }
        return count;
    }

    /** Frees the results of its query, so that the next selection has to run that again. */
    void forgetProviders() {
        history.results.clear();
    }
}
