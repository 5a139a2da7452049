// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import io.tagbahn.text.Plural;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Logs at most one line per interval, for an event that a remote party can trigger at will. Each line reports how many
 * were suppressed since the previous one. Thread-safe.
 */
public final class RateLimitedLog {

    private final Logger log;
    private final long intervalNanos;
    private final LongSupplier nanoTicker;
    private final AtomicLong nextNanos;
    private final AtomicLong suppressed = new AtomicLong();

    public RateLimitedLog(Logger log, Duration interval, LongSupplier nanoTicker) {
        this.log = log;
        this.intervalNanos = interval.toNanos();
        this.nanoTicker = nanoTicker;
        nextNanos = new AtomicLong(nanoTicker.getAsLong());
    }

    /** Logs a warning, unless a line was logged within the interval. */
    public void warn(String message) {
        long count = take();
        if (count >= 0) {
            log.warn("{}{}", message, suffix(count));
        }
    }

    /** Returns the end of a line that reports how many were suppressed before it; empty if none was. */
    public static String suffix(long suppressed) {
        return suppressed == 0 ? "" : " (" + Plural.of(suppressed, "similar message") + " suppressed)";
    }

    /**
     * Claims this interval's line, for a caller that logs it itself.
     *
     * @return the number of lines suppressed since the previous one, or -1 if this one must be suppressed too
     */
    public long take() {
        long now = nanoTicker.getAsLong();
        long next = nextNanos.get();
        if (now - next < 0 || !nextNanos.compareAndSet(next, now + intervalNanos)) {
            suppressed.incrementAndGet();
            return -1;
        }
        return suppressed.getAndSet(0);
    }
}
