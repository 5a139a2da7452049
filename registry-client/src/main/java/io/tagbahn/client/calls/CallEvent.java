// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.model.Instance;
import java.time.Duration;

/** An event that a {@link Caller} reports to its {@link CallListener}. */
public sealed interface CallEvent {

    /**
     * The host list changed.
     *
     * @param hosts number of hosts now
     * @param came number of hosts added
     * @param went number of hosts removed
     */
    record HostsChanged(int hosts, int came, int went) implements CallEvent {}

    /** The registry returned an empty list; the known hosts are retained for {@link SpreadConfig#keepWhenEmpty}. */
    record HostsKept(int hosts) implements CallEvent {}

    /** A host's circuit breaker changed state. The states are CLOSED, OPEN and HALF_OPEN. */
    record BreakerChanged(Instance host, String from, String to) implements CallEvent {}

    /** A host was temporarily ejected as an outlier. */
    record Ejected(Instance host, Duration ejectedFor) implements CallEvent {}

    /** An ejected host is back in use. */
    record Returned(Instance host) implements CallEvent {}

    /** An attempt on this host failed, and the call is being retried. */
    record Retried(Instance host, FailureKind kind, int attempt) implements CallEvent {}

    /** A call was not retried because the retry budget is exhausted. */
    record BudgetSpent(FailureKind kind) implements CallEvent {}

    /** A call was rejected locally. */
    record Rejected(CallRejected.Reason reason) implements CallEvent {}
}
