// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import java.time.Duration;
import java.util.function.LongSupplier;

/** The deadline of a query that consists of many calls. */
final class QueryDeadline {

    private final LongSupplier nanos;
    private final long callNanosMax;
    private final long endsAtNanos;

    QueryDeadline(LongSupplier nanos, InferenceConfig config) {
        this.nanos = nanos;
        this.callNanosMax = config.callTimeout().toNanos();
        this.endsAtNanos = nanos.getAsLong() + config.timeout().toNanos();
    }

    /** Returns the timeout of the next call. After the deadline it is 1 ns, so that the call fails. */
    Duration ofCall() {
        return Duration.ofNanos(Math.max(1, Math.min(callNanosMax, endsAtNanos - nanos.getAsLong())));
    }
}
