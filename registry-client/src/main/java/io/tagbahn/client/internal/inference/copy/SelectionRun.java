// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import io.tagbahn.client.internal.inference.mirror.Inferred;
import io.tagbahn.client.internal.inference.mirror.Lag;
import io.tagbahn.client.internal.inference.mirror.QueryQueue.Urgency;
import io.tagbahn.client.internal.inference.mirror.SelectorEvaluator;
import io.tagbahn.client.internal.inference.selectors.ProviderState;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Unreachable;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.selection.FactGraph;
import io.tagbahn.semantics.internal.selection.Providers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Selects among the hosts of a copy's present state. A pass over the namespaces begins on the calling thread. If it
 * needs the whole query, it is repeated on a query's thread. If the copy lacks data, that is fetched, and the pass is
 * repeated after the next change. Used by one thread at a time.
 */
final class SelectionRun {
    /** Some waits end without any change of the state. */
    private static final Duration RECHECK = Lag.PATIENCE.dividedBy(5);

    /** How a pass finds the providers if it has no result for the present graph. */
    enum Effort {
        /** It takes those of an earlier graph. */
        FORMER_GRAPH,
        /** It finds none. */
        CACHED_ONLY,
        /** It selects from stored rows, which costs less than a change of threads. */
        STORED_ROWS,
        QUERY
    }

    private final SparqlSelector selector;
    private final SelectionHistory history;
    private final RegistryCopy data;
    private final ClientContext client;
    private final Urgency urgency;
    private final boolean mayWait;
    private final @Nullable List<String> chosenBefore;
    private final CompletableFuture<Inferred> result = new CompletableFuture<>();

    private Optional<SelectedHosts> standsInFor = Optional.empty();

    // These describe the last pass.
    private Effort effort = Effort.CACHED_ONLY;
    private Lag lag = new Lag();
    private CompletableFuture<Long> nextChange;
    private long askedNanos;
    private long queuedNanos;
    private boolean needsQuery;
    private boolean usesFormerProviders;
    private boolean hasLostHost;
    private @Nullable Runnable fetchTask;

    /** @param mayWait false if the run fails instead of fetching data */
    SelectionRun(
            SparqlSelector selector, SelectionHistory history, RegistryCopy data, Urgency urgency, boolean mayWait) {
        this.selector = selector;
        this.history = history;
        this.data = data;
        this.client = data.client();
        this.urgency = urgency;
        this.mayWait = mayWait;
        this.chosenBefore = history.chosen;
        this.nextChange = data.nextChange();
    }

    /** Starts the run. Cancelling the result ends it, unless its query has started. */
    CompletableFuture<Inferred> start(Effort first) {
        pass(first);
        return result;
    }

    private void pass(Effort next) {
        if (result.isDone() || (history.ended != null && history.ended.isDone() && result.cancel(false))) {
            return;
        }
        effort = next;
        lag = new Lag();
        nextChange = data.nextChange();
        askedNanos = nowNanos();
        needsQuery = false;
        usesFormerProviders = false;
        fetchTask = null;
        try {
            Optional<Inferred> found = data.select(this);
            if (!needsQuery) {
                history.lacksDataSinceNanos = fetchTask == null
                        ? OptionalLong.empty()
                        : OptionalLong.of(history.lacksDataSinceNanos.orElse(askedNanos));
                history.lacksDataSinceNanos.ifPresent(lag::lacksChange);
            }
            if (fetchTask != null && mayWait) {
                fetch(fetchTask, /* waits= */ found.isEmpty());
            }
            if (found.isPresent()) {
                result.complete(found.get());
            } else if (needsQuery) {
                queue();
            } else if (!mayWait) {
                throw new Unreachable("the copy lacks data for " + selector);
            }
        } catch (RuntimeException e) {
            result.completeExceptionally(e);
        }
    }

    private void queue() {
        queuedNanos = askedNanos;
        CompletableFuture<?> query = data.queue().submit(selector.text(), urgency, () -> {
            history.isQuerying = true;
            pass(Effort.QUERY);
            history.isQuerying = false;
            return selector;
        });
        var _ = Futures.cancelling(query, result);
        var _ = query.exceptionally(error -> {
            result.completeExceptionally(error);
            return null;
        });
    }

    private void fetch(Runnable task, boolean waits) {
        CompletableFuture<Long> change = nextChange;
        if (waits && data.isClosed()) {
            throw new Unreachable("the semantic copy or its client is closed");
        }
        data.runOnThread(() -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                result.completeExceptionally(e);
            }
        });
        if (waits) {
            CompletableFuture<Long> wakeUp = change.copy();
            client.polling().after(RECHECK, () -> wakeUp.complete(0L));
            var _ = wakeUp.thenRun(() -> pass(Effort.CACHED_ONLY));
        }
    }

    /** Returns whether the pass can find providers in a state. */
    boolean canRead(ProviderState state) {
        return effort == Effort.FORMER_GRAPH || state.covers(selector);
    }

    /** Returns the providers of a namespace, or empty if that needs more than the effort of this pass. */
    Optional<QueryResults.Found> providersIn(SelectorEvaluator runs, ProviderState state) {
        QueryResults results = history.results.computeIfAbsent(runs, _ -> new QueryResults());
        Optional<QueryResults.Found> known = results.in(state, /* keepsFormer= */ history.mayStandIn);
        if (known.isPresent() && !selector.needsCurrentTime()) {
            return known;
        }
        Optional<InvalidArgument> failure = results.pausedBy(state, askedNanos);
        if (failure.isEmpty() && effort != Effort.FORMER_GRAPH) {
            try {
                return query(runs, state.graph().facts()).map(providers -> results.succeeded(state, providers));
            } catch (InvalidArgument e) {
                if (!results.hasFound() && !history.isRepeated && history.ended == null) {
                    throw e; // the next call with new values may have more luck, so they get no pause
                }
                results.failed(selector, state, e, askedNanos, nowNanos());
                failure = Optional.of(e);
            }
        }
        if (failure.isPresent() && !results.hasFound()) {
            throw failure.get();
        }
        usesFormerProviders = true;
        return results.former(lag);
    }

    private Optional<Providers> query(SelectorEvaluator runs, FactGraph graph) {
        Optional<Providers> providers = switch (effort) {
            case FORMER_GRAPH, CACHED_ONLY -> Optional.empty();
            case STORED_ROWS -> runs.filterStoredRows(selector, graph);
            case QUERY -> Optional.of(runs.select(selector, graph, queuedNanos));
        };
        needsQuery = providers.isEmpty();
        return providers;
    }

    /** Follows the data of a namespace for as long as the values need it. Call it on the copy's thread. */
    void follow(FetchedData fetched, Set<String> tags) {
        fetched.follow(selector, tags, history.ended == null ? result : history.ended, history.ended == null);
    }

    /**
     * Notes that the copy lacks data.
     *
     * @param task fetches it. It runs on the copy's thread, and throws if waiting would not help
     */
    void lacks(Runnable task) {
        Runnable earlier = fetchTask;
        fetchTask = earlier == null
                ? task
                : () -> {
                    earlier.run();
                    task.run();
                };
    }

    /** Notes that a host of the former providers has gone. Only the next graph may have its successor. */
    void lostHost() {
        hasLostHost = true;
        lag.isStaleSince(askedNanos);
    }

    /** Notes that the result serves in place of a selection until a query that is running has ended. */
    void standInFor(SelectedHosts former) {
        standsInFor = Optional.of(former);
    }

    Optional<SelectedHosts> standsInFor() {
        return standsInFor;
    }

    boolean hasLostHost() {
        return hasLostHost;
    }

    /** Returns whether the last pass may have another result soon, even if the state does not change. */
    boolean isProvisional() {
        return fetchTask != null || usesFormerProviders || selector.needsCurrentTime();
    }

    SparqlSelector selector() {
        return selector;
    }

    boolean hasAnswered() {
        return chosenBefore != null;
    }

    boolean hadHosts() {
        return chosenBefore != null && !chosenBefore.isEmpty();
    }

    Lag lag() {
        return lag;
    }

    CompletableFuture<Long> nextChange() {
        return nextChange;
    }

    long nowNanos() {
        return client.nanos().getAsLong();
    }

    long askedNanos() {
        return askedNanos;
    }
}
