// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.annotation.Internal;
import io.tagbahn.client.internal.inference.Lag;
import io.tagbahn.client.internal.inference.LiveQuery;
import io.tagbahn.client.internal.inference.RegistryCopy;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.WatchUpdate;
import io.tagbahn.client.internal.watches.RetainingObserver;
import io.tagbahn.client.internal.watches.SavingObserver;
import io.tagbahn.client.internal.watches.WatchDelivery;
import io.tagbahn.client.internal.watches.WatchLoop;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.Locality;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPeers;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongPredicate;

/**
 * Starts the watches of a client.
 *
 * @hidden
 */
@Internal
public final class Watches {

    private final ClientRuntime runtime;
    private final boolean retains;

    private Watches(ClientRuntime runtime, boolean retains) {
        this.runtime = runtime;
        this.retains = retains;
    }

    /** Returns watches that treat an outage as the client's lookups do. */
    static Watches of(ClientRuntime runtime) {
        return new Watches(runtime, runtime.config().kept().entriesMax() > 0);
    }

    /** Returns watches that deliver only what the registry sends, for tools and for code that retains instances itself. */
    public static Watches raw(RegistryClient client) {
        return new Watches(client.runtime(), false);
    }

    /** Returns how long the client retains missing instances after an outage. */
    public Duration refillTime() {
        return runtime.config().kept().refillTime();
    }

    /** Returns whether the client is closed, so that no watch gets a further result. */
    public boolean isClosed() {
        return runtime.isClosed();
    }

    public Watch watch(List<String> tags, WatchListener<TagPeers> listener) {
        List<String> requested = List.copyOf(tags);
        Tag.parseAll("serviceTags", requested);
        return start(new LookupQuery.Tagged(requested), WatchUpdate::tags, listener);
    }

    public Watch watch(MatchQuery query, Optional<Locality> near, WatchListener<SemanticAnswer> listener) {
        return start(new LookupQuery.Semantic(query, near), WatchUpdate::semantic, listener);
    }

    public Watch watch(InstanceQuery query, WatchListener<QueryResult> listener) {
        return start(new LookupQuery.Ranked(query), WatchUpdate::query, listener);
    }

    /** Returns an object that decides which missing hosts stay. It runs on the client's callback executor, which must be serial. */
    public HostRetention retention(
            HostRetention.Policy policy, Duration gracePeriod, HostRetention.Patience patience, Runnable listener) {
        return new HostRetention(
                runtime.polling(),
                runtime.missingHosts(),
                runtime.callbacks(),
                policy,
                gracePeriod,
                patience,
                listener);
    }

    /** Returns whether a result with a change from before this time is on its way to the watches of a query. */
    public static boolean isCatchingUp(SemanticCopy copy, HostQuery query, long nanos) {
        return copy.isCatchingUp(query, nanos);
    }

    /** Returns whether some value of a selector could still select a host. */
    public static boolean lists(SemanticCopy copy, Instance host) {
        return copy.data().lists(host);
    }

    /** Returns the client of a copy. Do not close it. */
    public static RegistryClient clientOf(SemanticCopy copy) {
        return new RegistryClient(copy.runtime());
    }

    /** Throws if a copy cannot run a query, so that the application hears of it before any thread has started. */
    public static void requireRunnable(SemanticCopy copy, HostQuery query) {
        copy.requireRunnable(query);
    }

    /**
     * The hosts that a set of values selects.
     *
     * @param lacksChangeFrom whether the copy may have had an unread change from before a time
     * @param isOutdated whether the copy has changed since
     */
    public record Selection(
            SemanticAnswer answer, Ranking ranking, LongPredicate lacksChangeFrom, BooleanSupplier isOutdated) {}

    /**
     * Follows the hosts that any values of a selector could select.
     *
     * @param gracePeriod how long calls may go to hosts that have vanished
     * @param ready is completed when no value would wait for the registry
     */
    public static Watch followCandidates(
            SemanticCopy copy, SparqlSelector selector, Duration gracePeriod, CompletableFuture<Void> ready) {
        copy.data().retainFor(gracePeriod);
        return copy.prepare(new RegistryCopy.Preparation(selector, ready));
    }

    /** Runs a selector once, and discards the result. */
    public static CompletableFuture<Void> warmUp(SemanticCopy copy, SparqlSelector selector) {
        return copy.newValues().warmUp(selector);
    }

    /** Notes a use of a set of values, and returns false if the values are worth a watch. */
    public static boolean isFirstUse(SemanticCopy copy, SparqlSelector selector) {
        return copy.isFirstUse(selector);
    }

    /** Answers a selector from memory, on a thread that must not block. The result is empty if only a watch can answer it. */
    public static CompletableFuture<Optional<Selection>> selectOnce(
            SemanticCopy copy, SparqlSelector selector, Duration gracePeriod, boolean isWaiting) {
        Lag lag = new Lag();
        long askedNanos = copy.runtime().nanos().getAsLong();
        BooleanSupplier isOutdated = copy.data().watchForChange();
        LongPredicate lacksChangeFrom =
                nanos -> lag.isCatchingUp(nanos) || (askedNanos - nanos < 0 && isOutdated.getAsBoolean());
        CompletableFuture<Optional<LiveQuery.Update>> query =
                copy.newValues().selectForCall(selector, gracePeriod, isWaiting, lag);
        return Futures.cancelling(
                query,
                query.thenApply(once -> once.map(
                        found -> new Selection(found.answer(), found.ranking(), lacksChangeFrom, isOutdated))));
    }

    /**
     * Watches a query that a copy answers. The results of a selector include the hosts that the listener should retain.
     *
     * @param gracePeriod how long the listener retains hosts that have vanished or were lost
     * @param isInUse whether the record of callers should count the query as asked
     * @param beforeResult gets the ranking of each result, and the former hosts that are withdrawn or no longer match
     */
    public Watch watch(
            SemanticCopy copy,
            HostQuery query,
            Duration gracePeriod,
            BooleanSupplier isInUse,
            WatchListener<SemanticAnswer> listener,
            BiConsumer<Ranking, Set<InstanceId>> beforeResult) {
        WatchListener<LiveQuery.Update> updates = new WatchListener<>() {
            @Override
            public void changed(LiveQuery.Update update) {
                beforeResult.accept(update.ranking(), update.rejected());
                listener.changed(update.answer());
            }

            @Override
            public void failed(RegistryException error) {
                listener.failed(error);
            }

            @Override
            public void recovered() {
                listener.recovered();
            }
        };
        WatchDelivery<LiveQuery.Update> delivery =
                new WatchDelivery<>(runtime.callbacks(), runtime.timer(), poll -> Optional.empty(), updates);
        Watch watch = copy.follow(query, new LiveQuery.Follower(delivery, gracePeriod), isInUse);
        delivery.finishWith(runtime);
        return watch;
    }

    private <A> Watch start(
            LookupQuery<A> query, Function<WatchUpdate, Optional<A>> resultOf, WatchListener<A> listener) {
        WatchDelivery<A> delivery = new WatchDelivery<>(runtime.callbacks(), runtime.timer(), resultOf, listener);
        WatchLoop.Observer observer = delivery;
        if (retains) {
            observer = new RetainingObserver<>(runtime, query, resultOf, delivery);
        } else if (runtime.config().kept().file().isPresent()) {
            observer = new SavingObserver<>(runtime, query, resultOf, delivery);
        }
        delivery.finishWith(runtime);
        WatchLoop watch = new WatchLoop(runtime.polling(), query, observer);
        runtime.reporting().onWatch().accept(watch);
        return new Watch(watch.start()::close);
    }
}
