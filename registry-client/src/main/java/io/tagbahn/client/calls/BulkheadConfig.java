// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.client.internal.config.Limits;
import io.tagbahn.client.internal.config.Ranges;
import java.time.Duration;

/**
 * Concurrency limits of one {@link Caller}, so that it cannot flood a slow service. Further calls wait, and a blocking one keeps its thread. A
 * value outside its range causes an {@link IllegalArgumentException}.
 *
 * @param callsMax calls in flight, of which a selector's best providers leave a quarter to their backups; 1 to 100,000, default 256
 * @param waitingMax calls that may wait for either limit; further calls take a backup or are rejected; 0 to 100,000, default 10,000
 * @param waitMax how long a call may wait; 0 to 1 h. The default, 1 h, leaves that to the call's timeout and the hosts' responses
 * @param perHostMax calls in flight per host; 1 to 100,000, default 64
 */
public record BulkheadConfig(int callsMax, int waitingMax, Duration waitMax, int perHostMax) {

    private static final int MAX = 100_000;

    public BulkheadConfig {
        Ranges.check("bulkhead.callsMax", callsMax, 1, MAX);
        Ranges.check("bulkhead.waitingMax", waitingMax, 0, MAX);
        Ranges.check("bulkhead.waitMax", waitMax, Duration.ZERO, Limits.TIME_MAX);
        Ranges.check("bulkhead.perHostMax", perHostMax, 1, MAX);
    }

    /** Returns the defaults, which are listed with the record's components. */
    public static BulkheadConfig defaults() {
        return new BulkheadConfig(256, 10_000, Limits.TIME_MAX, 64);
    }

    public BulkheadConfig withCallsMax(int newMax) {
        return new BulkheadConfig(newMax, waitingMax, waitMax, perHostMax);
    }

    public BulkheadConfig withWaiting(int newMax, Duration newWait) {
        return new BulkheadConfig(callsMax, newMax, newWait, perHostMax);
    }

    public BulkheadConfig withPerHostMax(int newMax) {
        return new BulkheadConfig(callsMax, waitingMax, waitMax, newMax);
    }
}
