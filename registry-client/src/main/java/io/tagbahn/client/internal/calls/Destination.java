// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.model.RegistryException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Where a call goes: to the caller's own target, or to the hosts that the values of the call select. */
interface Destination {

    /** Why a call asks for hosts. */
    enum Use {
        FIRST,
        /** Like {@link #FIRST}, for values that are known to be new. They displace no others. */
        NEW,
        RETRY,
        /** The call has found no host, and waits for the copy. */
        WAIT
    }

    CallTarget target();

    /**
     * Returns the hosts once they are known, or fails if waiting would not help. A call asks only once it has passed the bulkhead,
     * because new values start a query.
     */
    CompletableFuture<HostRoster> rosterUntil(long deadlineNanos);

    /** Returns the last error of the registry, which explains why the hosts are not known yet. */
    Optional<RegistryException> lastFailure();

    /** Skips a query that has not started. */
    default void callEnded() {}

    /** Returns the hosts for a further attempt, in a new future that never fails. */
    default CompletableFuture<HostRoster> rosterForRetry(HostRoster used, Use use) {
        return CompletableFuture.completedFuture(used);
    }
}
