// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import io.tagbahn.client.calls.CallTarget;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Enforces a {@link RateLimit} with the generic cell rate algorithm, a token bucket in one number. Thread-safe. */
public final class RateLimiter {

    /** Beyond this number, the least used buckets are forgotten. */
    private static final int BUCKETS_MAX = 100_000;

    private static final long SECOND_NANOS = 1_000_000_000L;

    /** The bucket of all callers together has no caller. */
    private record Key(CallTarget target, @Nullable String caller) {}

    private final RateLimit limit;
    private final LongSupplier nanos;
    /** The time at which each bucket is full again. */
    private final LoadingCache<Key, AtomicLong> buckets;

    public RateLimiter(RateLimit limit, LongSupplier nanos) {
        this.limit = limit;
        this.nanos = nanos;
        this.buckets = Caffeine.newBuilder()
                .maximumSize(BUCKETS_MAX)
                .expireAfterAccess(Duration.ofNanos(2 * SECOND_NANOS))
                .ticker(nanos::getAsLong)
                .executor(Runnable::run)
                .build(key -> new AtomicLong(nanos.getAsLong()));
    }

    /** Admits a call and returns 0, or returns the nanoseconds until one would be admitted. */
    long acquire(CallTarget target, String caller) {
        // The caller's own limit comes first, so that its excess calls do not use up the shared limit.
        long waitNanos = limit.perCaller() == 0 ? 0 : take(new Key(target, caller), limit.perCaller());
        return waitNanos > 0 || limit.total() == 0 ? waitNanos : take(new Key(target, null), limit.total());
    }

    private long take(Key key, int perSecond) {
        AtomicLong bucket = buckets.get(key);
        while (true) {
            long fullAt = bucket.get();
            long now = nanos.getAsLong();
            long debtNanos = Math.max(0, fullAt - now) + SECOND_NANOS / perSecond;
            if (debtNanos > SECOND_NANOS) {
                return debtNanos - SECOND_NANOS;
            }
            if (bucket.compareAndSet(fullAt, now + debtNanos)) {
                return 0;
            }
        }
    }
}
