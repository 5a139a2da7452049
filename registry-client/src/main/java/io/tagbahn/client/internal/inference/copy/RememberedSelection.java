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
 * The last selection of one set of values. Once it is no longer current, one run makes the next for all who need it.
 * If that run starts within half a second of the change, calls go to the former providers until it ends. Otherwise
 * those may be long outdated, so calls wait. Thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // each run has a future of its own
final class RememberedSelection {
    private final SparqlSelector selector;
    private final SelectionPipeline pipeline;
    private final Duration gracePeriod;
    private final SelectionHistory history;
    private final Consumer<RememberedSelection> listener;
    private volatile boolean wasAsked;
    private volatile boolean hasNewRepetition;

    /** Complete, unless it is null. */
    private volatile @Nullable CompletableFuture<SelectedHosts> last;

    @GuardedBy("this")
    private @Nullable CompletableFuture<SelectedHosts> pending;

    /** @param listener called after each new selection */
    RememberedSelection(
            SparqlSelector selector,
            SelectionPipeline pipeline,
            Duration gracePeriod,
            SelectionHistory history,
            Consumer<RememberedSelection> listener) {
        this.selector = selector;
        this.pipeline = pipeline;
        this.gracePeriod = gracePeriod;
        this.history = history;
        this.listener = listener;
    }

    /** See {@link SelectionMemory#select}. */
    CompletableFuture<SelectedHosts> get(Urgency urgency, boolean isRetry) {
        long nowNanos = pipeline.nowNanos();
        history.usedNanos.lazySet(nowNanos);
        if (!wasAsked) {
            wasAsked = true;
        } else if (!hasNewRepetition && !isRetry) {
            hasNewRepetition = true;
            history.isRepeated = true;
        }
        CompletableFuture<SelectedHosts> former = last;
        if (former != null && former.resultNow().isCurrent(nowNanos)) {
            return former;
        }
        CompletableFuture<SelectedHosts> next = nextSelection(urgency, nowNanos);
        if (next.isDone()) {
            return next;
        }
        return standIn(Optional.empty()).map(CompletableFuture::completedFuture).orElseGet(() -> {
            CompletableFuture<SelectedHosts> own = next.copy();
            var _ = own.whenComplete((_, _) -> skipIfUnwanted(next));
            return own;
        });
    }

    /** Selects again ahead of the next use, if the copy has changed or the time matters. */
    void refresh(long nowNanos, boolean followsTime) {
        SelectedHosts hosts = last().orElse(null);
        if (hosts != null && (hosts.isOutdated() || (followsTime && hosts.isTimed() && !hosts.isCurrent(nowNanos)))) {
            var _ = nextSelection(Urgency.REFRESH, nowNanos);
        }
    }

    private CompletableFuture<SelectedHosts> nextSelection(Urgency urgency, long nowNanos) {
        CompletableFuture<SelectedHosts> next = new CompletableFuture<>();
        synchronized (this) {
            if (pending != null) {
                return pending;
            }
            pending = next;
            history.mayStandIn = history.ended != null
                    || last().filter(hosts -> hosts.mayServeMeanwhile(nowNanos)).isPresent();
        }
        CompletableFuture<SelectedHosts> run = pipeline.select(selector, history, gracePeriod, urgency);
        var _ = run.whenComplete((hosts, error) -> finish(next, hosts, error));
        return next.isDone() ? next : Futures.cancelling(run, next);
    }

    /** Values that have come only once need no query after their call has ended, unless it has started. */
    private void skipIfUnwanted(CompletableFuture<SelectedHosts> next) {
        synchronized (this) {
            if (next != pending || history.isRepeated || history.isQuerying) {
                return;
            }
            pending = null;
        }
        next.cancel(false);
    }

    private void finish(
            CompletableFuture<SelectedHosts> next, @Nullable SelectedHosts hosts, @Nullable Throwable error) {
        Optional<SelectedHosts> result = hosts != null
                ? Optional.of(hosts)
                : standIn(Optional.ofNullable(error).map(Futures::cause));
        synchronized (this) {
            last = result.map(CompletableFuture::completedFuture).orElse(last);
            pending = next == pending ? null : pending;
        }
        result.ifPresentOrElse(next::complete, () -> next.completeExceptionally(error));
        result.ifPresent(_ -> listener.accept(this));
    }

    private Optional<SelectedHosts> standIn(Optional<Throwable> failure) {
        if (history.saved != null) {
            return last(); // the copy that will replace these hosts may still be starting
        }
        return last().filter(_ -> history.mayStandIn)
                .flatMap(former -> pipeline.standIn(former, history, gracePeriod, failure));
    }

    Optional<SelectedHosts> last() {
        return Optional.ofNullable(last).map(CompletableFuture::resultNow);
    }

    SparqlSelector selector() {
        return selector;
    }

    Duration gracePeriod() {
        return gracePeriod;
    }

    long usedNanos() {
        return history.usedNanos.get();
    }

    boolean isRepeated() {
        return history.isRepeated;
    }

    /** Returns whether the values have come again since the last call of this method. */
    boolean takeRepetition() {
        boolean had = hasNewRepetition;
        hasNewRepetition = false;
        return had;
    }

    int hostCount() {
        return last().map(hosts -> hosts.ranking().rows().size()).orElse(0);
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
