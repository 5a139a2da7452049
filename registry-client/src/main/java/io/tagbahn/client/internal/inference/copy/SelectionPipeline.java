// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.internal.cache.DiscoveryCache;
import io.tagbahn.client.internal.hosts.Ranking;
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
import io.tagbahn.model.Freshness;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.selection.FactGraph;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * The one path from a selector with its values to its hosts. It selects from the copy's state, and falls back on the
 * hosts that have vanished, or on the cache file. It also reports and saves each selection. Thread-safe.
 */
public final class SelectionPipeline {
    private final ClientContext client;
    private final OntologySource ontologies;
    private final RegistryCopy data;
    private final DiscoveryCache outages;
    private final QueryReports reports;
    private final RecentValues recent;

    /** @param outages tracks the outages and grace periods of the whole copy */
    public SelectionPipeline(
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
                run.start(urgency == Urgency.REFRESH ? Effort.CACHED_ONLY : Effort.STORED_ROWS);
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
            QueryReports.Selected selected =
                    new QueryReports.Selected(found.examined().matches(), run.lag());
            OptionalLong usedNanos = OptionalLong.of(history.usedNanos.get());
            if (usedNanos.equals(history.reportedNanos)) {
                reports.answered(selector, () -> Optional.of(selected)); // a refresh does not count as a use
            } else {
                history.reportedNanos = usedNanos;
                reports.selected(selector, selected, run.hasAnswered());
            }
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
                .handle((vanished, error) -> error == null && vanished.isEmpty()
                        ? hosts
                        : hostsOf(
                                run,
                                error == null
                                        ? vanished.get()
                                                .withMarksOf(markedStale(
                                                        vanished.get().examined()))
                                        : found,
                                /* isTimed= */ true));
    }

    private boolean needsVanished(SelectedHosts hosts, Duration gracePeriod) {
        return hosts.answer().matches().stream().noneMatch(SemanticAnswers::canTakeCalls)
                && !data.vanishedWithin(gracePeriod).isEmpty();
    }

    private static SemanticAnswer markedStale(SemanticAnswer answer) {
        return SemanticAnswers.marked(answer, answer.degradedReason(), new Freshness(Duration.ZERO, true));
    }

    private SelectedHosts hostsOf(SelectionRun run, Inferred found, boolean isTimed) {
        return new SelectedHosts(found.answer(), found.forCalls(), run, isTimed || run.isProvisional());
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
        Optional<SelectedHosts> hosts = saved.duringOutage(failure, run);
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
                () -> saved.afterOutage(found, run).orElseGet(() -> {
                    history.saved = null;
                    return hostsOf(run, found, /* isTimed= */ true);
                }),
                data::runOnThread);
    }

    /**
     * Returns the present hosts of the former providers, for use while the query is running or failing.
     *
     * @param failure why there is no new selection, unless it is on its way
     */
    Optional<SelectedHosts> standIn(
            SelectedHosts former, SelectionHistory history, Duration gracePeriod, Optional<Throwable> failure) {
        SelectionRun run = new SelectionRun(former.selector(), history, data, Urgency.AWAITED, /* mayWait= */ false);
        Inferred found = run.start(Effort.FORMER_GRAPH).exceptionally(_ -> null).join();
        if (found == null) {
            return Optional.empty();
        } else if (failure.isEmpty()) {
            run.standInFor(former);
        } else if (failure.get() instanceof InvalidArgument invalid) {
            run.lag().reasoningFailed(invalid);
        }
        SelectedHosts hosts = hostsOf(run, found, /* isTimed= */ true);
        if (needsVanished(hosts, gracePeriod)) {
            return amongVanished(former, run, gracePeriod);
        }
        // A host that has left stays for a moment, because the query may be about to find its successor.
        return Optional.of(
                failure.isEmpty() && run.hasLostHost() && former.mayServeMeanwhile(nowNanos()) ? former : hosts);
    }

    /** Returns those hosts of a former selection that have vanished, until all that have vanished are ranked. */
    private Optional<SelectedHosts> amongVanished(SelectedHosts former, SelectionRun run, Duration gracePeriod) {
        Set<InstanceId> vanished = data.vanishedWithin(gracePeriod);
        Set<InstanceId> others = SemanticAnswers.ids(former.answer());
        others.removeAll(vanished);
        SemanticAnswer rest = ontologies.cacheKey(former.selector()).without(former.answer(), others);
        Ranking ranking = former.ranking().filter(host -> vanished.contains(host.id()));
        return Optional.of(new SelectedHosts(markedStale(rest), ranking, run, /* isTimed= */ true))
                .filter(hosts -> !hosts.answer().matches().isEmpty());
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
        return run.start(Effort.CACHED_ONLY).handle((found, error) -> {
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
