// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class WatchFailureLogTest {

    private static final long QUIET_NANOS = WatchFailureLog.QUIET.toNanos();

    private final WatchFailureLog spell = new WatchFailureLog();

    @Test
    void consecutiveRejectionsFormOneEpisode() {
        assertThat(spell.refused(0)).isTrue();
        for (int i = 1; i <= 10; i++) {
            assertThat(spell.refused(i * (QUIET_NANOS - 1))).isFalse();
        }
    }

    @Test
    void responseEndsAnEpisode() {
        spell.refused(0);
        spell.answered();
        assertThat(spell.refused(1)).isTrue();
    }

    @Test
    void silenceEndsAnEpisode() {
        spell.refused(0);
        assertThat(spell.refused(QUIET_NANOS)).isTrue();
    }
}
