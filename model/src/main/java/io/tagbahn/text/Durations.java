// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text;

import io.tagbahn.annotation.Internal;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Parses and prints durations as users write them in options and YAML files.
 *
 * @hidden
 */
@Internal
public final class Durations {

    private static final Pattern DURATION = Pattern.compile("([0-9]{1,18}(?:\\.[0-9]{1,9})?)(ms|s|m|h|d)");
    private static final Map<String, Duration> UNITS = Map.of(
            "ms", Duration.ofMillis(1),
            "s", Duration.ofSeconds(1),
            "m", Duration.ofMinutes(1),
            "h", Duration.ofHours(1),
            "d", Duration.ofDays(1));

    /** Longer durations are rejected, so that no value can overflow. */
    private static final Duration MAX = Duration.ofDays(36_500);

    private Durations() {}

    /** Prints a duration to the millisecond, such as {@code 250ms}, {@code 1.5s}, {@code 1h} or {@code 2d 3h 5m}. */
    public static String format(Duration duration) {
        if (duration.compareTo(Duration.ofSeconds(1)) < 0) {
            return duration.isZero() ? "0s" : duration.toMillis() + "ms";
        }
        String seconds = BigDecimal.valueOf(duration.toSecondsPart() * 1000L + duration.toMillisPart(), 3)
                .stripTrailingZeros()
                .toPlainString();
        return Stream.of(
                        duration.toDays() + "d",
                        duration.toHoursPart() + "h",
                        duration.toMinutesPart() + "m",
                        seconds + "s")
                .filter(part -> !part.matches("0[dhms]"))
                .collect(Collectors.joining(" "));
    }

    /**
     * Parses a duration such as {@code 500ms}, {@code 1s}, {@code 1.5m}, {@code 2h} or {@code 7d}.
     *
     * @throws IllegalArgumentException with a message for the user
     */
    public static Duration parse(String text) {
        Matcher matcher = DURATION.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a duration; use a form such as 500ms, 1s, 2m, 1h or 7d");
        }
        Duration unit = UNITS.getOrDefault(matcher.group(2), Duration.ZERO);
        BigDecimal nanos = new BigDecimal(matcher.group(1)).multiply(BigDecimal.valueOf(unit.toNanos()));
        if (nanos.compareTo(BigDecimal.valueOf(MAX.toSeconds()).movePointRight(9)) > 0) {
            throw new IllegalArgumentException("'" + text + "' is too long; the limit is " + MAX.toDays() + "d");
        }
        return Duration.ofNanos(nanos.longValue());
    }
}
