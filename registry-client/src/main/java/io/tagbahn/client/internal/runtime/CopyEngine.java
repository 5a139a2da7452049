// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.runtime;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.internal.hosts.Ranking;
import io.tagbahn.client.internal.inference.copy.LiveQuery;
import io.tagbahn.model.Instance;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;

/** What callers and Tagbahn's own libraries use of a {@code SemanticCopy}. */
public interface CopyEngine {

    /**
     * The hosts that a set of values selects.
     *
     * @param lacksChangeFrom whether the copy may have had an unread change from before a time
     * @param isOutdated whether the copy has changed since
     */
    record Selection(
            SemanticAnswer answer, Ranking ranking, LongPredicate lacksChangeFrom, BooleanSupplier isOutdated) {}

    /** Who waits for a selection. */
    enum Waiter {
        CALL,
        /** A call that has found no host before, and so must not delay those that have had no answer. */
        CALL_WITHOUT_HOST,
        /** A call whose values may be part of a flood, and so must not delay any other. */
        CALL_WITH_NEW_VALUES
    }

    ClientEngine client();

    /** See {@code SemanticCopy.awaitReady}. */
    boolean awaitReady(Duration most) throws InterruptedException;

    /** Returns why the copy cannot load, if waiting would not help. */
    Optional<RegistryException> refusal();

    /** Throws if the copy cannot run a query, so that the application hears of it before any thread has started. */
    void requireRunnable(HostQuery query);

    /** Runs a selector, and follows its values from their second use on. The stage completes on the callback executor. */
    CompletionStage<SemanticAnswer> selectAsync(SparqlSelector selector);

    /** Notes a use of a set of values, and returns false if the values are worth a watch. */
    boolean isFirstUse(SparqlSelector selector);

    /** Answers a selector from memory, on a thread that must not block. The result is empty if only a watch can answer it. */
    CompletableFuture<Optional<Selection>> selectOnce(SparqlSelector selector, Duration gracePeriod, Waiter waiter);

    /** Runs a selector once, without telling the registry. The result is empty if that fails, unless all values would be refused. */
    CompletableFuture<Optional<Selection>> warmUp(SparqlSelector selector);

    /** Delivers a query's result and its changes. The query is not evicted meanwhile. */
    Subscription follow(HostQuery query, LiveQuery.Follower follower, BooleanSupplier isInUse);

    /**
     * Follows the hosts that any values of a selector could select.
     *
     * @param gracePeriod how long calls may go to hosts that have vanished
     * @param ready is completed when no value would wait for the reasoner or the registry
     */
    Subscription followCandidates(SparqlSelector selector, Duration gracePeriod, CompletableFuture<Void> ready);

    /** Returns whether a result with a change from before this time is on its way to the watches of a query. */
    boolean isCatchingUp(HostQuery query, long nanos);

    /** Returns whether some value of a selector could still select a host. */
    boolean lists(Instance host);

    /** Returns whether a host with this entry would match a query. */
    boolean matches(HostQuery query, String entry);
}
