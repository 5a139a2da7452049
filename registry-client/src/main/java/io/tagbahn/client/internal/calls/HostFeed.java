// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.internal.hosts.RefusedHosts;
import io.tagbahn.client.internal.inference.copy.SelectedHosts;
import io.tagbahn.client.internal.inference.copy.SelectionMemory;
import io.tagbahn.client.internal.inference.mirror.QueryQueue.Urgency;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Supplies the current host list and every change, until it is closed. */
public interface HostFeed extends AutoCloseable {

    /** Receives host lists. */
    @FunctionalInterface
    interface Sink {
        void listed(HostList list);

        /** Called when a request to the registry fails. */
        default void unavailable(RegistryException why) {}

        /** Called when the registry client has been closed, so that no list will follow. */
        default void ended(RegistryException why) {}
    }

    /** @throws InvalidArgument if {@link #select} cannot run the selector */
    default void requireRunnable(SparqlSelector selector) {
        throw new InvalidArgument(
                "selector",
                "this caller cannot run a selector; create it with Caller.of(registry, selector) or Caller.of(copy, selector)");
    }

    /** Selects the hosts for the values of a call, as {@link SelectionMemory#select} does. */
    default CompletableFuture<SelectedHosts> select(SparqlSelector selector, Urgency urgency, boolean isRetry) {
        throw new IllegalStateException("cannot run " + selector);
    }

    /** Returns those hosts of a result of {@link #select} that calls can use. */
    default HostList hostsOf(SelectedHosts selection) {
        return HostList.of(selection.answer().instances(), selection.ranking());
    }

    /** Returns whether {@link #select} could still select a host. */
    default boolean lists(Instance host) {
        return false;
    }

    /** Returns whether {@link #lists} has become true after a time. */
    default boolean hasArrived(Instance host, long afterNanos) {
        return false;
    }

    /** Returns whether a copy had heard of changes by this time that have not reached the sink yet. */
    default boolean isCatchingUp(long nanos) {
        return false;
    }

    /** Returns whether what {@link #awaitReady} waits for has arrived. */
    default boolean isReady() {
        return true;
    }

    /**
     * Waits for what calls need apart from the feed's own first list.
     *
     * @return false if the wait timed out
     */
    default boolean awaitReady(Duration timeout) throws InterruptedException {
        return true;
    }

    default RefusedHosts refusedHosts() {
        return RefusedHosts.NONE;
    }

    /** Starts the feed. Call it only once. */
    void start(Sink sink);

    @Override
    void close();
}
