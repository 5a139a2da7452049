// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Signal;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Converts the timeouts of requests to deadlines on this node's clock, and checks them. Thread-safe. */
final class Deadlines {

    private final LongSupplier ticker;
    private final Duration timeoutMin;

    /** @param timeoutMin the least timeout of a request that has no deadline */
    Deadlines(LongSupplier ticker, Duration timeoutMin) {
        this.ticker = ticker;
        this.timeoutMin = timeoutMin;
    }

    /** Returns the context of a request that has waited, with what is left of its deadline. */
    CallContext deductWait(long arrivalNanos, CallContext context) {
        return context.deadline()
                .map(deadline -> deadline.minusNanos(ticker.getAsLong() - arrivalNanos))
                .map(left -> context.withDeadline(left.isNegative() ? Duration.ZERO : left))
                .orElse(context);
    }

    /** Returns the time that a request has left, or the default if it has no deadline. */
    Duration timeout(CallContext context, Duration defaultTimeout) {
        return context.deadline().orElse(atLeastMinimum(defaultTimeout));
    }

    /**
     * Returns the deadline of a request that starts now.
     *
     * @throws Overloaded if it has no time left
     */
    long start(CallContext context, Duration defaultTimeout) {
        if (context.deadline().isPresent() && context.deadline().get().compareTo(Duration.ZERO) <= 0) {
            throw deadlineExceeded();
        }
        return ticker.getAsLong() + nanos(timeout(context, defaultTimeout));
    }

    void check(long deadlineNanos) {
        if (deadlineNanos - ticker.getAsLong() <= 0) {
            throw deadlineExceeded();
        }
    }

    /** Returns the deadline of a first step, which gets at most half of the time that is left. */
    long firstStep(long deadlineNanos, Duration timeout) {
        long nowNanos = ticker.getAsLong();
        return nowNanos + Math.min(atLeastMinimum(timeout).toNanos(), (deadlineNanos - nowNanos) / 2);
    }

    private Duration atLeastMinimum(Duration timeout) {
        return timeout.compareTo(timeoutMin) < 0 ? timeoutMin : timeout;
    }

    private static Overloaded deadlineExceeded() {
        return new Overloaded("deadline exceeded; the request was not executed", Signal.STOP, Optional.empty());
    }

    /** Caps the timeout at one day, so that a huge deadline cannot overflow. */
    private static long nanos(Duration remaining) {
        return remaining.compareTo(Duration.ofDays(1)) > 0 ? Duration.ofDays(1).toNanos() : remaining.toNanos();
    }
}
