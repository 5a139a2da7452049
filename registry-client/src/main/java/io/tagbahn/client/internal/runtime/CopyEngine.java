// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.runtime;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.internal.inference.copy.LiveQuery;
import io.tagbahn.client.internal.inference.copy.SelectedHosts;
import io.tagbahn.client.internal.inference.copy.SelectionMemory;
import io.tagbahn.client.internal.inference.mirror.QueryQueue.Urgency;
import io.tagbahn.model.Instance;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** What callers and Tagbahn's own libraries use of a {@code SemanticCopy}. */
public interface CopyEngine {

    ClientEngine client();

    /** See {@code SemanticCopy.awaitReady}. */
    boolean awaitReady(Duration most) throws InterruptedException;

    /** Returns why the copy cannot load, if waiting would not help. */
    Optional<RegistryException> refusal();

    /** Throws if the copy cannot run a query, so that the application hears of it before any thread has started. */
    void requireRunnable(HostQuery query);

    /**
     * Returns the answer of {@code SemanticCopy.select}, on a thread that must not block. Cancelling it skips a query
     * that nobody else needs.
     */
    CompletableFuture<SemanticAnswer> lookUp(SparqlSelector selector, Urgency urgency);

    /** Selects the hosts for the values of a call, as {@link SelectionMemory#select} does. */
    CompletableFuture<SelectedHosts> select(
            SparqlSelector selector, Duration gracePeriod, Urgency urgency, boolean isRetry);

    /**
     * Runs a selector once, without telling the registry. The result is empty if that fails, unless all values would be
     * refused.
     */
    CompletableFuture<Optional<SelectedHosts>> warmUp(SparqlSelector selector);

    /** Delivers a query's result and its changes. The query is not evicted meanwhile. */
    Subscription follow(HostQuery query, LiveQuery.Follower follower);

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

    /** Returns whether {@link #lists} has become true after a time. */
    boolean hasArrived(Instance host, long afterNanos);

    /** Returns whether a host with this entry would match a query. */
    boolean matches(MatchQuery query, String entry);
}
