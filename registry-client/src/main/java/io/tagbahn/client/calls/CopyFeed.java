// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.client.HostRetention.Policy;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.Watch;
import io.tagbahn.client.Watches;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.Instance;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/** The feed of a caller over a copy. It follows the caller's own query if that is complete, and the candidates of a selector. */
final class CopyFeed implements HostFeed {

    private final SemanticCopy copy;
    private final Duration gracePeriod;
    private final TermWarningLog warningLog;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    /** Completes when the query has also run once. */
    private final CompletableFuture<Void> warm;

    private final Optional<Watch> candidates;
    private final Optional<HostFeed> own;

    CopyFeed(SemanticCopy copy, HostQuery query, Duration gracePeriod) {
        this.copy = copy;
        this.gracePeriod = gracePeriod;
        if (query instanceof SparqlSelector selector) {
            this.warningLog = new TermWarningLog(selector);
            this.warm = ready.thenCompose(done -> Watches.warmUp(copy, selector));
            this.candidates = Optional.of(Watches.followCandidates(copy, selector, gracePeriod, ready));
        } else {
            this.warningLog = new TermWarningLog();
            this.candidates = Optional.empty();
            this.warm = ready;
            ready.complete(null);
        }
        this.own = query instanceof SparqlSelector selector && !selector.isComplete()
                ? Optional.empty()
                : Optional.of(follow(query, () -> true));
    }

    @Override
    public CompletableFuture<Optional<Watches.Selection>> selectOnce(SparqlSelector selector, Destination.Use use) {
        if (use == Destination.Use.FIRST && !Watches.isFirstUse(copy, selector)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        CompletableFuture<Optional<Watches.Selection>> query =
                Watches.selectOnce(copy, selector, gracePeriod, use == Destination.Use.WAIT);
        return Futures.cancelling(query, query.thenApply(once -> {
            once.ifPresent(found -> warningLog.report(
                    new CallTarget.Selected(selector), found.answer().diagnostics()));
            return once;
        }));
    }

    @Override
    public void ownQueryCalled() {
        warningLog.templateCalled();
    }

    @Override
    public boolean lists(Instance host) {
        return Watches.lists(copy, host);
    }

    @Override
    public boolean isCatchingUp(long nanos) {
        return own.filter(feed -> feed.isCatchingUp(nanos)).isPresent();
    }

    @Override
    public void requireRunnable(SparqlSelector selector) {
        Watches.requireRunnable(copy, selector);
    }

    @Override
    public HostFeed follow(HostQuery query, BooleanSupplier isInUse) {
        return new RegistryFeed(
                new RegistryFeed.CopySource(copy, query, isInUse), Policy.CALLS, gracePeriod, warningLog);
    }

    @Override
    public boolean awaitReady(Duration timeout) throws InterruptedException {
        if (!copy.awaitReady(timeout)) {
            return false;
        }
        try {
            warm.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException("the ready future never fails", e);
        }
    }

    @Override
    public boolean isReady() {
        return ready.isDone();
    }

    @Override
    public void start(Sink sink) {
        own.ifPresent(feed -> feed.start(sink));
    }

    @Override
    public void close() {
        own.ifPresent(HostFeed::close);
        candidates.ifPresent(Watch::close);
    }
}
