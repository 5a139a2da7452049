// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.Criticality;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
final class AdaptiveConcurrencyLimitTest {

    private static final long MILLI = Duration.ofMillis(1).toNanos();

    private static final Duration FAST = Duration.ofMillis(20);

    private long nowNanos;

    /** Keeps the limit saturated for a while with calls of the given latency. */
    private void load(AdaptiveConcurrencyLimit limit, long tookNanos, Duration length) {
        long endNanos = nowNanos + length.toNanos();
        while (nowNanos < endNanos) {
            int begun = 0;
            while (limit.hasCapacity(Criticality.NORMAL)) {
                limit.begin();
                begun++;
            }
            nowNanos += Math.max(tookNanos, 10 * MILLI);
            for (int i = 0; i < begun; i++) {
                limit.end(tookNanos, nowNanos);
            }
        }
    }

    @Tag("slow")
    @Test
    void growsWhileLatencyIsStable() {
        AdaptiveConcurrencyLimit limit = new AdaptiveConcurrencyLimit(10_000, FAST);
        int first = limit.limit();
        load(limit, 5 * MILLI, Duration.ofSeconds(5));
        assertThat(limit.limit()).isGreaterThan(2 * first);
        load(limit, 5 * MILLI, Duration.ofMinutes(1));
        assertThat(limit.limit()).isEqualTo(10_000);
    }

    @Test
    void shrinksWhileLatencyIsFarAboveBaseline() {
        AdaptiveConcurrencyLimit limit = new AdaptiveConcurrencyLimit(10_000, FAST);
        load(limit, 5 * MILLI, Duration.ofSeconds(2));
        load(limit, 900 * MILLI, Duration.ofSeconds(20));
        assertThat(limit.limit()).isLessThan(100).isGreaterThanOrEqualTo(AdaptiveConcurrencyLimit.LIMIT_MIN);
        load(limit, 5 * MILLI, Duration.ofSeconds(30));
        assertThat(limit.limit()).isGreaterThan(1_000);
    }

    @Test
    void consistentlyHighLatencyIsTheBaseline() {
        AdaptiveConcurrencyLimit limit = new AdaptiveConcurrencyLimit(10_000, FAST);
        load(limit, 200 * MILLI, Duration.ofSeconds(20));
        assertThat(limit.limit()).isGreaterThan(2_000);
    }

    @Test
    void doesNotGrowWhileUnused() {
        AdaptiveConcurrencyLimit limit = new AdaptiveConcurrencyLimit(10_000, FAST);
        int first = limit.limit();
        for (int i = 0; i < 10_000; i++) {
            limit.begin();
            nowNanos += MILLI;
            limit.end(MILLI, nowNanos);
        }
        assertThat(limit.limit()).isEqualTo(first);
    }

    @Test
    void lessCriticalCallsAreShedSooner() {
        AdaptiveConcurrencyLimit limit = new AdaptiveConcurrencyLimit(100, FAST);
        while (limit.hasCapacity(Criticality.SHEDDABLE)) {
            limit.begin();
        }
        assertThat(limit.waiting()).isEqualTo(80);
        while (limit.hasCapacity(Criticality.NORMAL)) {
            limit.begin();
        }
        assertThat(limit.waiting()).isEqualTo(100);
        assertThat(limit.hasCapacity(Criticality.CRITICAL)).isFalse();
    }

    @Test
    void latencyBelowTheToleranceDoesNotShrinkTheLimit() {
        AdaptiveConcurrencyLimit limit = new AdaptiveConcurrencyLimit(10_000, Duration.ofMillis(500));
        load(limit, 2 * MILLI, Duration.ofMillis(200));
        int before = limit.limit();
        load(limit, 300 * MILLI, Duration.ofSeconds(5));
        assertThat(limit.limit()).isGreaterThan(before);
        load(limit, 2_000 * MILLI, Duration.ofSeconds(30));
        assertThat(limit.limit()).isLessThan(before);
    }

    @Test
    void zeroLimitIsInvalid() {
        assertThatThrownBy(() -> new AdaptiveConcurrencyLimit(0, FAST)).isInstanceOf(IllegalArgumentException.class);
    }
}
