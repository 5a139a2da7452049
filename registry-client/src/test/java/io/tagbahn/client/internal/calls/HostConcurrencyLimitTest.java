// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class HostConcurrencyLimitTest {

    private static final long MILLI = 1_000_000;

    private final HostConcurrencyLimit room = new HostConcurrencyLimit(64, 0);
    private long nowNanos;

    private void answered(int pending) {
        nowNanos += 20 * MILLI;
        room.recordFastResponse(pending - 1, pending, nowNanos);
    }

    private void answers(int count) {
        for (int i = 0; i < count; i++) {
            answered((int) Math.ceil(room.limit()));
        }
    }

    private void refused(int pending) {
        nowNanos += 20 * MILLI;
        room.recordOverload(pending, nowNanos - MILLI, nowNanos);
    }

    @Test
    void growsWithEachResponseUpToTheBulkhead() {
        answers(10);
        assertThat(room.limit()).isEqualTo(18);
        answers(100);
        assertThat(room.limit()).isEqualTo(64);
    }

    @Test
    void doesNotGrowWhileUnused() {
        for (int i = 0; i < 100; i++) {
            answered(3);
        }
        assertThat(room.limit()).isEqualTo(8);
    }

    @Test
    void rejectionShrinksItBelowThePendingCount() {
        refused(6);
        assertThat(room.limit()).isEqualTo(3);
        refused(3);
        assertThat(room.limit()).isBetween(2.39, 2.41);
    }

    @Test
    void callsSentBeforeAShrinkDoNotShrinkItAgain() {
        nowNanos = 100 * MILLI;
        room.recordOverload(6, 10 * MILLI, nowNanos);
        room.recordOverload(5, 20 * MILLI, nowNanos + MILLI);
        assertThat(room.limit()).isEqualTo(3);
    }

    @Test
    void limitBelowOneIsAFractionOfCalls() {
        for (int i = 0; i < 5; i++) {
            refused(1);
        }
        assertThat(room.limit()).isBetween(0.2, 0.21);
        assertThat(room.admits(0, 0.1)).isTrue();
        assertThat(room.admits(0, 0.3)).isFalse();
        assertThat(room.admits(1, 0.1)).isFalse();
        for (int i = 0; i < 1_000; i++) {
            refused(1);
        }
        assertThat(room.limit()).isPositive();
    }

    @Test
    void eachSlowResponseShrinksItByOneButNeverToZero() {
        room.recordSlowResponse();
        assertThat(room.limit()).isEqualTo(7);
        for (int i = 0; i < 100; i++) {
            room.recordSlowResponse();
        }
        assertThat(room.limit()).isEqualTo(HostConcurrencyLimit.LIMIT_MIN);
    }

    @Test
    void fastResponseMakesRoomBesideLongPolls() {
        answered(20);
        assertThat(room.admits(20, 0)).isTrue();
    }

    @Test
    void oldOverloadCountsLess() {
        for (int i = 0; i < 10; i++) {
            refused(1);
        }
        answers(20);
        assertThat(room.limit()).isLessThan(0.2);
        nowNanos += 10_000 * MILLI;
        answers(20);
        assertThat(room.limit()).isGreaterThan(0.5);
        refused(1);
        refused(1);
        room.recovered();
        assertThat(room.limit()).isEqualTo(1);
    }

    @Test
    void growsAgainWhenTheHostRecovers() {
        refused(6);
        double before = room.limit();
        answers(200);
        assertThat(room.limit()).isGreaterThan(before + 3);
    }
}
