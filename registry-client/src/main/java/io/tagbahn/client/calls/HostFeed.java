// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.client.Ranking;
import io.tagbahn.client.Watches;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RankedInstance;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Supplies the current host list and every change, until it is closed. */
interface HostFeed extends AutoCloseable {

    /** Receives host lists. */
    @FunctionalInterface
    interface Sink {
        /** @param complete false if some hosts may be missing */
        void listed(Collection<Instance> instances, boolean complete);

        /** Like {@link #listed}, for instances that are ranked by a query, best first. */
        default void ranked(List<RankedInstance> instances, boolean complete) {
            listed(instances.stream().map(RankedInstance::instance).toList(), complete);
        }

        /** Called before each list from a copy. The ranking takes effect together with that list. */
        default void ranking(Ranking ranking) {}

        /** Called with hosts that are missing from the list because they were deregistered, drained or rejected by inference, not lost. */
        default void withdrawn(Set<InstanceId> ids) {}

        /** Returns the hosts that are kept although the last list lacks them. */
        default List<Instance> retained() {
            return List.of();
        }

        /** Called before each list of a query, with the registry's warnings about its terms. */
        default void warned(List<String> warnings) {}

        /** Called when a request to the registry fails. */
        default void unavailable(RegistryException why) {}

        /** Called when the registry client has been closed, so that no list will follow. */
        default void ended(RegistryException why) {}

        /** Called when the registry responds again. */
        default void recovered() {}

        /** Called before the first list from a registry that has restarted. */
        default void restarted() {}
    }

    /** @throws InvalidArgument if {@link #forSelector} cannot follow the selector */
    default void requireRunnable(SparqlSelector selector) {
        throw new InvalidArgument(
                "selector",
                "this caller cannot run a selector; create it with Caller.of(registry, selector) or Caller.of(copy, selector)");
    }

    /**
     * Selects the hosts for the values of one call, without following them. The result is empty if they need {@link #forSelector}.
     *
     * @param isRetry whether the same call has asked before, which is no further use of the values
     */
    default CompletableFuture<Optional<Watches.Selection>> selectOnce(SparqlSelector selector, boolean isRetry) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /** Returns whether {@link #selectOnce} could still select a host. */
    default boolean lists(Instance host) {
        return false;
    }

    /** Returns whether a copy has heard of changes that have not reached the sink yet. */
    default boolean isCatchingUp() {
        return false;
    }

    /** Returns whether what {@link #awaitReady} waits for has arrived. */
    default boolean isReady() {
        return true;
    }

    /** Returns a new feed for the selector of a call, which {@link #requireRunnable} has accepted. */
    default HostFeed forSelector(SparqlSelector selector, BooleanSupplier isInUse) {
        throw new IllegalStateException("cannot follow " + selector);
    }

    /**
     * Waits for what calls need apart from the feed's own first list.
     *
     * @return false if the wait timed out
     */
    default boolean awaitReady(Duration timeout) throws InterruptedException {
        return true;
    }

    /** Starts the feed. Call it only once. */
    void start(Sink sink);

    @Override
    void close();
}
