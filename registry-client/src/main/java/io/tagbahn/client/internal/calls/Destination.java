// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.internal.inference.mirror.QueryQueue.Urgency;
import io.tagbahn.model.RegistryException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Where a call goes: to the caller's own target, or to the hosts that the values of the call select. */
interface Destination {

    CallTarget target();

    /**
     * Returns the hosts once they are known, or fails if waiting would not help. A call asks only once it has passed
     * the bulkhead, because new values start a query.
     */
    CompletableFuture<HostRoster> awaitRoster();

    /** Returns the last error of the registry, which explains why the hosts are not known yet. */
    Optional<RegistryException> lastFailure();

    /** Skips a query that has not started. */
    default void callEnded() {}

    /** Returns the hosts for a further attempt, in a new future that never fails. */
    default CompletableFuture<HostRoster> rosterForRetry(HostRoster used, Urgency urgency) {
        return CompletableFuture.completedFuture(used);
    }
}
