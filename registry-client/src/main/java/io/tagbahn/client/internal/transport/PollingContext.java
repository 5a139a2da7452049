// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.concurrent.Jitter;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.Backoff;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Dependencies and pacing of polling loops, which run until the client is closed.
 *
 * @param isClosed whether the client is closed
 */
public record PollingContext(
        RegistryCalls calls, Scheduler timer, LongSupplier nanos, RandomGenerator random, BooleanSupplier isClosed) {

    /** Minimum interval between polls. Changes within it arrive together in the next response. */
    public static final Duration PAUSE = Duration.ofMillis(50);

    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(5));

    public Timing timing() {
        return new Timing(timer, nanos, random);
    }

    /** Returns the delay before the next poll, given the time of the last response. */
    public Duration pauseSince(long respondedNanos) {
        long left = PAUSE.toNanos() - (nanos.getAsLong() - respondedNanos);
        return left <= 0 ? Duration.ZERO : Duration.ofNanos(Math.min(left, PAUSE.toNanos()));
    }

    /** Returns a jittered exponential backoff, given the number of earlier consecutive failures. */
    public Duration pauseAfter(int failures) {
        return BACKOFF.pauseAtLeastHalf(failures, random);
    }

    /**
     * Schedules a poll after a failure. The backoff ends early once another poll has reached a restarted registry, so that
     * the polls return together, in few packets. Other calls do not end it, because all busy clients notice a restart at the
     * same moment. Returns false if the client is closed.
     */
    public boolean afterBackoff(int failures, Runnable call) {
        AtomicBoolean resumed = new AtomicBoolean();
        Runnable resume = new Runnable() {
            @Override
            public void run() {
                if (resumed.compareAndSet(false, true)) {
                    calls.restarts().removePoll(this);
                    call.run();
                }
            }
        };
        calls.restarts().addPoll(resume);
        return after(pauseAfter(failures), resume);
    }

    /** Like {@link #after}, for periodic requests, whose interval gets jitter. */
    public boolean afterAbout(Duration interval, Runnable call) {
        return after(Jitter.shorten(interval, random), call);
    }

    /** Schedules the next poll. Returns false if the client is closed. */
    public boolean after(Duration pause, Runnable call) {
        try {
            if (pause.isZero()) {
                call.run();
            } else {
                timer.after(pause, call);
            }
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }
}
