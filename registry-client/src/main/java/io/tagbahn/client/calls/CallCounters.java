// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import java.util.List;

/**
 * A snapshot of a {@link Caller}'s counters since it was created. Each finished call counts in exactly one of the
 * outcomes from {@code answered} to {@code throttled}.
 *
 * @param calls calls started
 * @param answered calls that succeeded
 * @param failed calls that got an error response or failed inside the caller
 * @param outcomeUnknown calls that were sent but got no valid response
 * @param notSent calls that reached no host
 * @param hostRejected calls that the hosts rejected because of overload
 * @param noHosts calls that failed because no host was known
 * @param deadlineExceeded calls whose deadline passed before they were sent
 * @param bulkheadFull calls rejected by the bulkhead
 * @param breakersOpen calls rejected because every host was failing or at its limit
 * @param throttled calls dropped by client-side throttling
 * @param attempts attempts on hosts
 * @param retries attempts other than the first of a call
 * @param budgetSpent calls not retried because the retry budget was exhausted
 * @param breakersOpened times a circuit breaker opened
 * @param ejections times a host was ejected as an outlier
 * @param attemptsByDistance attempts on hosts on the same machine, in the same zone, in the same region, and elsewhere
 * @param backupAttempts attempts on the backups of a selector with a limit
 */
public record CallCounters(
        long calls,
        long answered,
        long failed,
        long outcomeUnknown,
        long notSent,
        long hostRejected,
        long noHosts,
        long deadlineExceeded,
        long bulkheadFull,
        long breakersOpen,
        long throttled,
        long attempts,
        long retries,
        long budgetSpent,
        long breakersOpened,
        long ejections,
        List<Long> attemptsByDistance,
        long backupAttempts) {

    public CallCounters {
        attemptsByDistance = List.copyOf(attemptsByDistance);
    }

    /** Returns the mean number of attempts per call, or 0 before the first call. */
    public double amplification() {
        return calls == 0 ? 0 : (double) attempts / calls;
    }
}
