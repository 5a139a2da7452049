// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.model.Criticality;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Tracks the pauses that the registry has requested with {@code RETRY_AFTER}. A pause applies to calls of the same or
 * lower criticality; more critical calls may still be served.
 */
public final class RetryAfterWindows {

    /** Cap on the pause of calls other than the rejected one, because a single node may be wrong. */
    public static final Duration MAX = Duration.ofSeconds(10);

    private final LongSupplier nanos;

    @GuardedBy("this")
    private final Map<Criticality, Long> untilNanos = new EnumMap<>(Criticality.class);

    RetryAfterWindows(LongSupplier nanos) {
        this.nanos = nanos;
    }

    synchronized void open(Criticality rejected, Duration time) {
        long until = nanos.getAsLong() + Math.min(time.toNanos(), MAX.toNanos());
        for (Criticality each : Criticality.values()) {
            if (each.compareTo(rejected) <= 0) {
                untilNanos.merge(each, until, (one, other) -> one - other > 0 ? one : other);
            }
        }
    }

    /** Returns how long a call must wait, or empty if it need not. */
    synchronized Optional<Duration> left(Criticality criticality) {
        Long until = untilNanos.get(criticality);
        long left = until == null ? 0 : until - nanos.getAsLong();
        return left > 0 ? Optional.of(Duration.ofNanos(left)) : Optional.empty();
    }
}
