// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.internal.hosts.HostRetention.Policy;
import io.tagbahn.client.internal.hosts.RefusedHosts;
import io.tagbahn.client.internal.inference.copy.SelectedHosts;
import io.tagbahn.client.internal.inference.mirror.QueryQueue.Urgency;
import io.tagbahn.client.internal.runtime.CopyEngine;
import io.tagbahn.client.internal.runtime.Subscription;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.model.Instance;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The feed of a caller over a copy. It watches the caller's own query, and selects for other values. */
public final class CopyFeed implements HostFeed {

    private final CopyEngine copy;
    private final Duration gracePeriod;
    private final TermWarningLog warningLog = new TermWarningLog();
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    /** Completes when the query has also run once. */
    private volatile CompletableFuture<Optional<SelectedHosts>> warm;

    private final HostQuery query;

    private final Optional<Subscription> candidates;
    private final Optional<HostFeed> own;

    public CopyFeed(CopyEngine copy, HostQuery query, Duration gracePeriod) {
        this(
                copy,
                query,
                gracePeriod,
                /* followsQuery= */ !(query instanceof SparqlSelector selector) || selector.isComplete());
    }

    /** @param followsQuery false if every call brings values */
    CopyFeed(CopyEngine copy, HostQuery query, Duration gracePeriod, boolean followsQuery) {
        this.copy = copy;
        this.query = query;
        this.gracePeriod = gracePeriod;
        if (query instanceof SparqlSelector selector) {
            this.warm = ready.thenCompose(done -> copy.warmUp(selector));
            this.candidates = Optional.of(copy.followCandidates(selector, gracePeriod, ready));
        } else {
            this.candidates = Optional.empty();
            this.warm = CompletableFuture.completedFuture(Optional.empty());
            ready.complete(null);
        }
        this.own = followsQuery
                ? Optional.of(new RegistryFeed(
                        new RegistryFeed.CopySource(copy, query), Policy.CALLS, gracePeriod, warningLog))
                : Optional.empty();
    }

    /** Completes with the first run of the selector, in which any missing values are placeholders. */
    CompletableFuture<Optional<SelectedHosts>> firstRun() {
        return warm;
    }

    @Override
    public CompletableFuture<SelectedHosts> select(SparqlSelector selector, Urgency urgency, boolean isRetry) {
        return copy.select(selector, gracePeriod, urgency, isRetry);
    }

    @Override
    public HostList hostsOf(SelectedHosts selection) {
        logWarnings(selection.selector(), selection.answer().diagnostics());
        return HostFeed.super.hostsOf(selection);
    }

    /** Logs the warnings among the diagnostics of an answer, unless an earlier answer had them too. */
    void logWarnings(SparqlSelector selector, List<String> diagnostics) {
        if (!diagnostics.isEmpty()) {
            warningLog.report(new CallTarget.Selected(selector), diagnostics);
        }
    }

    @Override
    public boolean hasArrived(Instance host, long afterNanos) {
        return copy.hasArrived(host, afterNanos);
    }

    @Override
    public boolean lists(Instance host) {
        return copy.lists(host);
    }

    @Override
    public boolean isCatchingUp(long nanos) {
        return own.filter(feed -> feed.isCatchingUp(nanos)).isPresent();
    }

    @Override
    public void requireRunnable(SparqlSelector selector) {
        copy.requireRunnable(selector);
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
            warm = copy.warmUp((SparqlSelector) query); // an ontology may yet declare the term
            throw Failures.of(Objects.requireNonNull(e.getCause())).withCurrentStack();
        }
    }

    @Override
    public RefusedHosts refusedHosts() {
        return copy.client().refusedHosts();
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
        candidates.ifPresent(Subscription::close);
    }
}
