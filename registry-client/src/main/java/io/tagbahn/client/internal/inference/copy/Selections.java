// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.internal.cache.DiscoveryCache;
import io.tagbahn.client.internal.inference.copy.SelectionRun.Effort;
import io.tagbahn.client.internal.inference.mirror.Inferred;
import io.tagbahn.client.internal.inference.mirror.OntologySource;
import io.tagbahn.client.internal.inference.mirror.QueryQueue.Urgency;
import io.tagbahn.client.internal.inference.reports.QueryReports;
import io.tagbahn.client.internal.inference.selectors.SavedRankings;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.SemanticAnswers;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.selection.FactGraph;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The one path from a selector with its values to its hosts. It selects from the copy's state, and falls back on the
 * hosts that have vanished, or on the cache file. It also reports and saves each selection. Thread-safe.
 */
public final class Selections {
    /** A selection that is in use is made again after this time, which keeps it in the record of callers. */
    private static final Duration LIFETIME = Duration.ofSeconds(10);

    /** The same if it depends on the time, as it does with {@code NOW()} or during a grace period. */
    private static final Duration TIMED_LIFETIME = Duration.ofMillis(250);

    private final ClientContext client;
    private final OntologySource ontologies;
    private final RegistryCopy data;
    private final DiscoveryCache outages;
    private final QueryReports reports;
    private final RecentValues recent;

    /** @param outages tracks the outages and grace periods of the whole copy */
    public Selections(
            ClientContext client,
            OntologySource ontologies,
            RegistryCopy data,
            DiscoveryCache outages,
            QueryReports reports,
            RecentValues recent) {
        this.client = client;
        this.ontologies = ontologies;
        this.data = data;
        this.outages = outages;
        this.reports = reports;
        this.recent = recent;
    }

    CompletableFuture<SelectedHosts> select(
            SparqlSelector selector, SelectionHistory history, Duration gracePeriod, Urgency urgency) {
        SelectionRun run = new SelectionRun(selector, history, data, urgency, /* mayWait= */ true);
        CompletableFuture<Inferred> fromState =
                run.start(urgency == Urgency.REFRESH ? Effort.NONE : Effort.STORED_ROWS);
        AtomicBoolean isWanted = new AtomicBoolean(true);
        CompletableFuture<SelectedHosts> hosts = fromState
                .thenCompose(found -> {
                    note(run, history, found);
                    SavedSelection saved = history.saved;
                    return saved == null
                            ? orVanished(run, found, gracePeriod, isWanted::get)
                            : withSaved(run, history, saved, found);
                })
                .exceptionallyCompose(error -> fromCacheFile(run, history, error));
        var _ = hosts.whenComplete((_, _) -> isWanted.set(false));
        return Futures.cancelling(fromState, hosts);
    }

    /** Logs, reports and saves a selection. */
    private void note(SelectionRun run, SelectionHistory history, Inferred found) {
        SparqlSelector selector = run.selector();
        List<String> chosen = found.ranking().orElseThrow().selectedProviders();
        data.selectionLog().selected(selector, history.chosen, chosen);
        history.chosen = chosen;
        recent.remember(selector, history.lastUse(client.nanos()));
        if (run.lag().registryFailure().isEmpty()) {
            reports.selected(
                    selector, new QueryReports.Selected(found.examined().matches(), run.lag()), run.hasAnswered());
            if (history.saved == null && client.config().kept().file().isPresent()) {
                LookupQuery.Semantic key = ontologies.cacheKey(selector);
                client.save(key, found.answer(), Duration.ZERO);
                SavedRankings.save(client, key, selector, found);
            }
        }
    }

    private CompletableFuture<SelectedHosts> orVanished(
            SelectionRun run, Inferred found, Duration gracePeriod, BooleanSupplier isWanted) {
        SelectedHosts hosts = hostsOf(run, found, /* isTimed= */ false);
        if (!needsVanished(hosts, gracePeriod)) {
            return CompletableFuture.completedFuture(hosts);
        }
        return data.selectVanished(run.selector(), gracePeriod, isWanted)
                .handle((vanished, error) -> error != null || vanished.isEmpty()
                        ? hosts
                        : hostsOf(run, markedStale(vanished.get()), /* isTimed= */ true));
    }

    private boolean needsVanished(SelectedHosts hosts, Duration gracePeriod) {
        return hosts.answer().matches().stream().noneMatch(SemanticAnswers::canTakeCalls)
                && data.hasVanishedHosts(gracePeriod);
    }

    private static Inferred markedStale(Inferred found) {
        SemanticAnswer all = found.examined();
        return found.withMarksOf(SemanticAnswers.marked(all, all.degradedReason(), new Freshness(Duration.ZERO, true)));
    }

    private SelectedHosts hostsOf(SelectionRun run, Inferred found, boolean isTimed) {
        return new SelectedHosts(
                found.answer(), found.forCalls(), run, isTimed || run.isProvisional() ? TIMED_LIFETIME : LIFETIME);
    }

    /** Serves the hosts that an earlier process has saved, if an outage leaves the state without an answer. */
    private CompletableFuture<SelectedHosts> fromCacheFile(
            SelectionRun run, SelectionHistory history, Throwable error) {
        if (!(Futures.cause(error) instanceof RegistryException failure) || !Failures.isOutage(failure)) {
            history.saved = null;
            return CompletableFuture.failedFuture(error);
        }
        outages.recordFailure(failure);
        SavedSelection saved = history.saved;
        if (saved == null) {
            saved = new SavedSelection(client, run.selector(), ontologies.cacheKey(run.selector()), data, outages);
        }
        run.lag().registryFailed(failure);
        Optional<SelectedHosts> hosts = saved.duringOutage(failure, run, TIMED_LIFETIME);
        history.saved = hosts.isPresent() ? saved : null;
        return hosts.map(CompletableFuture::completedFuture).orElseGet(() -> CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<SelectedHosts> withSaved(
            SelectionRun run, SelectionHistory history, SavedSelection saved, Inferred found) {
        Optional<RegistryException> failure = run.lag().registryFailure();
        if (failure.isPresent()) {
            return CompletableFuture.failedFuture(failure.get());
        }
        return CompletableFuture.supplyAsync(
                () -> saved.afterOutage(found, run, TIMED_LIFETIME).orElseGet(() -> {
                    history.saved = null;
                    return hostsOf(run, found, /* isTimed= */ true);
                }),
                data::runOnThread);
    }

    /**
     * Returns the present hosts of the providers that the query found last. It is empty if they have none, and hosts
     * that have vanished may qualify.
     *
     * @param failure why there is no new selection, unless that is merely slow
     */
    Optional<SelectedHosts> standIn(
            SparqlSelector selector, SelectionHistory history, Duration gracePeriod, Optional<Throwable> failure) {
        SelectionRun run = new SelectionRun(selector, history, data, Urgency.AWAITED, /* mayWait= */ false);
        CompletableFuture<Inferred> found = run.start(Effort.FORMER_GRAPH);
        if (failure.orElse(null) instanceof InvalidArgument invalid) {
            run.lag().reasoningFailed(invalid);
        }
        return Optional.ofNullable(found.exceptionally(_ -> null).join())
                .map(former -> hostsOf(run, former, /* isTimed= */ true))
                .filter(hosts -> !needsVanished(hosts, gracePeriod));
    }

    /** Completes a selection with a substitute after some time, if it is still missing and there is one. */
    void unlessDone(
            CompletableFuture<SelectedHosts> hosts, long delayNanos, Supplier<Optional<SelectedHosts>> substitute) {
        Runnable substitution = () -> substitute.get().ifPresent(hosts::complete);
        if (delayNanos <= 0 || client.isClosed()) {
            substitution.run();
        } else {
            Scheduler.Scheduled due = client.timer().after(Duration.ofNanos(delayNanos), substitution);
            var _ = hosts.whenComplete((_, _) -> due.cancel());
        }
    }

    /** Reports that a watched selector selects nothing, if it is invalid. */
    void failed(SparqlSelector selector, RegistryException failure) {
        QueryReports.Selected.after(failure)
                .ifPresent(nothing -> reports.selected(selector, nothing, /* isRepeated= */ true));
    }

    /**
     * Runs a selector only to load its code and check its terms, so the registry does not hear of it. It fails only on
     * a misspelled negation, because real values may otherwise succeed.
     */
    public CompletableFuture<Optional<SelectedHosts>> warmUp(SparqlSelector selector) {
        SelectionRun run = new SelectionRun(
                selector.withPlaceholders(), new SelectionHistory(null), data, Urgency.AWAITED, /* mayWait= */ false);
        return run.start(Effort.STORED_ROWS)
                .thenApply(found -> Optional.of(hostsOf(run, found, /* isTimed= */ false)))
                .exceptionally(error -> {
                    if (Failures.of(error) instanceof InvalidArgument invalid
                            && invalid.field().equals(FactGraph.NEGATION)) {
                        throw invalid;
                    }
                    return Optional.empty();
                });
    }

    /** Selects for the report of a recent value, after the queries that calls wait for. Fails during an outage. */
    public CompletableFuture<QueryReports.Selected> selectForReport(SparqlSelector selector) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        SelectionRun run =
                new SelectionRun(selector, new SelectionHistory(ended), data, Urgency.REFRESH, /* mayWait= */ true);
        return run.start(Effort.NONE).handle((found, error) -> {
            ended.complete(null);
            if (error != null) {
                return QueryReports.Selected.after(error).orElseThrow(() -> Failures.of(error));
            }
            run.lag().registryFailure().ifPresent(failure -> {
                throw failure;
            });
            return new QueryReports.Selected(found.examined().matches(), run.lag());
        });
    }

    long nowNanos() {
        return client.nanos().getAsLong();
    }
}
