// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.internal.inference.copy.LiveQuery.Update;
import io.tagbahn.client.internal.inference.mirror.Inferred;
import io.tagbahn.client.internal.inference.mirror.Lag;
import io.tagbahn.client.internal.inference.mirror.OntologySource;
import io.tagbahn.client.internal.inference.mirror.QueryQueue.Urgency;
import io.tagbahn.client.internal.inference.reports.QueryReports;
import io.tagbahn.client.internal.inference.selectors.SavedRankings;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.selection.FactGraph;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Answers a selector once, without following it. Values such as an amount never come again, so a copy follows a set of values only
 * from its second use. Each result is empty if the selector has to be followed to get an answer. Thread-safe.
 */
public final class NewValues {

    /** A use counts as the second if the first is among this many. Rarer values would be evicted before their next use. */
    private static final int SEEN_MAX = 100;

    private final ClientContext runtime;
    private final OntologySource ontologies;
    private final RegistryCopy data;
    private final QueryReports reports;
    private final RecentValues recent;

    @GuardedBy("this")
    private final Set<SparqlSelector> seen = new LinkedHashSet<>();

    public NewValues(
            ClientContext runtime,
            OntologySource ontologies,
            RegistryCopy data,
            QueryReports reports,
            RecentValues recent) {
        this.runtime = runtime;
        this.ontologies = ontologies;
        this.data = data;
        this.reports = reports;
        this.recent = recent;
    }

    /** Notes a use of a selector that is not followed, and returns whether it is the first. */
    public synchronized boolean isFirstUse(SparqlSelector selector) {
        boolean isFirst = seen.add(selector);
        if (seen.size() > SEEN_MAX) {
            seen.remove(seen.iterator().next());
        }
        return isFirst;
    }

    /** Returns the marked answer and its ranking. Fails only with {@link InvalidArgument}, if the query does. Cancelling it skips the query. */
    public CompletableFuture<Optional<Update>> select(SparqlSelector selector, Lag lag) {
        return select(selector, Urgency.AWAITED, lag);
    }

    /** Like {@link #select(SparqlSelector, Lag)}, but selects among the vanished hosts if no other qualifies. */
    public CompletableFuture<Optional<Update>> selectForCall(
            SparqlSelector selector, Duration gracePeriod, Urgency urgency, Lag lag) {
        CompletableFuture<Optional<Update>> query = select(selector, urgency, lag);
        AtomicBoolean isWanted = new AtomicBoolean(true);
        CompletableFuture<Optional<Update>> hosts =
                query.thenCompose(found -> found.filter(Update::lacksHost).isEmpty()
                        ? CompletableFuture.completedFuture(found)
                        : data.selectVanished(selector, gracePeriod, isWanted::get)
                                .handle((vanished, error) -> error == null && vanished.isPresent() ? vanished : found));
        var _ = hosts.whenComplete((found, error) -> isWanted.set(false));
        return Futures.cancelling(query, hosts);
    }

    private CompletableFuture<Optional<Update>> select(SparqlSelector selector, Urgency urgency, Lag lag) {
        CompletableFuture<Optional<Inferred>> query = data.selectOnce(selector, urgency, lag);
        CompletableFuture<Optional<Update>> update = query.exceptionally(error -> {
                    if (Failures.isInvalidRequest(Failures.of(error))) {
                        throw Failures.of(error);
                    }
                    return Optional.empty(); // the cache file may have an answer
                })
                .thenApply(answer -> answer.filter(found ->
                                lag.registryFailure().map(Failures::isOutage).orElse(true))
                        .map(found -> use(selector, found, lag)));
        return Futures.cancelling(query, update);
    }

    private Update use(SparqlSelector selector, Inferred found, Lag lag) {
        SemanticAnswer answer = found.answer();
        data.selectionLog().selected(selector, found.ranking().orElseThrow().selectedProviders());
        recent.remember(selector, runtime.nanos().getAsLong());
        if (lag.registryFailure().isEmpty()) {
            reports.usedOnce(
                    selector, new QueryReports.Selected(found.examined().matches(), lag));
            if (runtime.config().kept().file().isPresent()) {
                LookupQuery.Semantic key = ontologies.cacheKey(selector);
                runtime.save(key, answer, Duration.ZERO);
                SavedRankings.save(runtime, key, selector, found);
            }
        }
        return new Update(lag.mark(answer, ontologies.latest().failure(), runtime), found.forCalls(), Set.of());
    }

    /** Runs a selector only to load its code and check its terms, so the registry does not hear of it. It fails only on a misspelled negation, because real values may otherwise succeed. */
    public CompletableFuture<Optional<Update>> warmUp(SparqlSelector selector) {
        return data.selectOnce(selector.withPlaceholders(), Urgency.AWAITED, new Lag())
                .thenApply(answer -> answer.map(found -> new Update(found.answer(), found.forCalls(), Set.of())))
                .exceptionally(error -> {
                    if (Failures.of(error) instanceof InvalidArgument invalid
                            && invalid.field().equals(FactGraph.NEGATION)) {
                        throw invalid;
                    }
                    return Optional.empty();
                });
    }

    /** Finds the selection of a remembered value for its report, after the queries that calls wait for. */
    public CompletableFuture<Optional<QueryReports.Selected>> judge(SparqlSelector selector) {
        Lag lag = new Lag();
        return data.selectOnce(selector, Urgency.REFRESH, lag)
                .handle((answer, error) -> error != null
                        ? QueryReports.Selected.after(error)
                        : answer.filter(found -> lag.registryFailure().isEmpty())
                                .map(found -> new QueryReports.Selected(
                                        found.examined().matches(), lag)));
    }
}
