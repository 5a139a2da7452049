// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.client.InferenceConfig;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.ErrorCause;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.Unreachable;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;

/** The deadline of a query that consists of many calls. */
public final class QueryDeadline {

    private final LongSupplier nanos;
    private final long callNanosMax;
    private final long endsAtNanos;
    private final long lastTenthNanos;

    public QueryDeadline(LongSupplier nanos, InferenceConfig config) {
        this.nanos = nanos;
        this.callNanosMax = config.callTimeout().toNanos();
        this.endsAtNanos = nanos.getAsLong() + config.timeout().toNanos();
        this.lastTenthNanos = config.timeout().toNanos() / 10;
    }

    /** Returns whether less than a tenth of the time is left. */
    public boolean isNear() {
        return endsAtNanos - nanos.getAsLong() < lastTenthNanos;
    }

    /** Returns the timeout of the next call. After the deadline it is 1 ns, so that the call fails. */
    public Duration ofCall() {
        return Duration.ofNanos(Math.max(1, Math.min(callNanosMax, endsAtNanos - nanos.getAsLong())));
    }

    /** Makes a result fail with {@link OutcomeUnknown} if it is not complete by the deadline. */
    public <T> CompletableFuture<T> limit(CompletableFuture<T> result, Scheduler timer) {
        try {
            Scheduler.Scheduled timeout = timer.after(
                    Duration.ofNanos(Math.max(0, endsAtNanos - nanos.getAsLong())),
                    () -> result.completeExceptionally(
                            new OutcomeUnknown("no result within inference.timeout").dueTo(ErrorCause.TIMEOUT)));
            return result.whenComplete((value, error) -> timeout.cancel());
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(new Unreachable("the client is closed"));
        }
    }
}
