// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.calls.CallTarget;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RateLimiterTest {

    private static final CallTarget ORDERS = Targets.service("orders");

    private final AtomicLong nanos = new AtomicLong();

    private static long admitted(RateLimiter limiter, CallTarget target, String caller) {
        return IntStream.range(0, 100)
                .filter(i -> limiter.acquire(target, caller) == 0)
                .count();
    }

    @Test
    void eachCallerGetsABurstAndThenItsRate() {
        RateLimiter limiter = new RateLimiter(new RateLimit(10, 0), nanos::get);

        assertThat(admitted(limiter, ORDERS, "a")).isEqualTo(10);
        assertThat(limiter.acquire(ORDERS, "a"))
                .isEqualTo(Duration.ofMillis(100).toNanos());
        assertThat(admitted(limiter, ORDERS, "b")).isEqualTo(10);
        assertThat(admitted(limiter, Targets.service("cards"), "a")).isEqualTo(10);
        nanos.addAndGet(Duration.ofMillis(300).toNanos());
        assertThat(admitted(limiter, ORDERS, "a")).isEqualTo(3);
    }

    @Test
    void excessOfOneCallerDoesNotUseUpTheSharedLimit() {
        RateLimiter limiter = new RateLimiter(new RateLimit(10, 16), nanos::get);

        assertThat(admitted(limiter, ORDERS, "a")).isEqualTo(10);
        assertThat(admitted(limiter, ORDERS, "b")).isEqualTo(6);
    }
}
