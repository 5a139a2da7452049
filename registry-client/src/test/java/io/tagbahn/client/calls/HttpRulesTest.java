// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.internal.calls.HttpRules;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class HttpRulesTest {

    private static final String NOW = "Sun, 06 Nov 1994 08:49:37 GMT";
    private static final String LATER = "Sun, 06 Nov 1994 08:49:44 GMT";
    private static final List<String> FORMATS =
            List.of(LATER, "Sunday, 06-Nov-94 08:49:44 GMT", "Sun Nov  6 08:49:44 1994");
    private static final Instant CLOCK = Instant.parse("1994-11-06T08:49:40Z");

    @Test
    void dateInAnyFormatUsesTheLocalClockIfTheHostSendsNone() {
        for (String later : FORMATS) {
            assertThat(HttpRules.retryAfter(later, NOW, CLOCK)).contains(Duration.ofSeconds(7));
            assertThat(HttpRules.retryAfter(later, null, CLOCK)).contains(Duration.ofSeconds(4));
            assertThat(HttpRules.retryAfter(later, "today", CLOCK)).contains(Duration.ofSeconds(4));
        }
    }

    @Test
    void retryAfterIsSecondsOrADateOnTheHostsClock() {
        assertThat(HttpRules.retryAfter("7", null, CLOCK)).contains(Duration.ofSeconds(7));
        assertThat(HttpRules.retryAfter(LATER, NOW, CLOCK)).contains(Duration.ofSeconds(7));
        assertThat(HttpRules.retryAfter(NOW, LATER, CLOCK)).isEmpty();
        assertThat(List.of("", "-1", "1.5", "soon", "9".repeat(30)))
                .allMatch(value -> HttpRules.retryAfter(value, NOW, CLOCK).isEmpty());
    }

    @Test
    void damagedRetryAfterNeverThrowsOrGivesANegativePause() {
        long seed = Long.getLong("fuzz.seed", 1);
        Random random = new Random(seed);
        for (int i = 0; i < 2_000; i++) {
            StringBuilder value = new StringBuilder(random.nextBoolean() ? FORMATS.get(i % 3) : "9".repeat(18));
            int at = random.nextInt(value.length());
            value.replace(at, at + random.nextInt(3), Character.toString(random.nextInt(128)));

            assertThat(HttpRules.retryAfter(value.toString(), NOW, CLOCK).filter(Duration::isNegative))
                    .as("seed %d: %s", seed, value)
                    .isEmpty();
        }
    }
}
