// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.InvalidArgument;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.TypeConversionException;

/** Parsers for option values. */
final class Converters {

    private static final Pattern DURATION = Pattern.compile("([0-9]{1,18}(?:\\.[0-9]{1,9})?)(ms|s|m|h)");
    private static final Map<String, Duration> UNITS = Map.of(
            "ms",
            Duration.ofMillis(1),
            "s",
            Duration.ofSeconds(1),
            "m",
            Duration.ofMinutes(1),
            "h",
            Duration.ofHours(1));

    /** Longer durations are rejected, so that no option can overflow. */
    private static final Duration DURATION_MAX = Duration.ofDays(36_500);

    private Converters() {}

    static HostPort hostPort(String text) {
        try {
            return HostPort.parse(text.strip());
        } catch (InvalidArgument e) {
            throw new TypeConversionException("'" + text + "': " + e.getMessage());
        }
    }

    /** Parses an enum constant by its name or its {@code toString()}, ignoring case. */
    static <E extends Enum<E>> E constant(Class<E> type, String text) {
        for (E constant : type.getEnumConstants()) {
            if (constant.name().equalsIgnoreCase(text) || constant.toString().equalsIgnoreCase(text)) {
                return constant;
            }
        }
        throw new TypeConversionException("must be one of "
                + Arrays.stream(type.getEnumConstants()).map(Enum::toString).collect(Collectors.joining(", "))
                + ", got '" + text + "'");
    }

    /** Parses a duration such as {@code 500ms}, {@code 1s}, {@code 1.5m} or {@code 2h}. */
    static Duration duration(String text) {
        Matcher matcher = DURATION.matcher(text);
        if (!matcher.matches()) {
            throw new TypeConversionException(
                    "'" + text + "' is not a duration; use a form such as 500ms, 1s, 2m or 1h");
        }
        Duration unit = UNITS.getOrDefault(matcher.group(2), Duration.ZERO);
        BigDecimal nanos = new BigDecimal(matcher.group(1)).multiply(BigDecimal.valueOf(unit.toNanos()));
        if (nanos.compareTo(BigDecimal.valueOf(DURATION_MAX.toSeconds()).movePointRight(9)) > 0) {
            throw new TypeConversionException(
                    "'" + text + "' is too long; the limit is " + DURATION_MAX.toHours() + "h");
        }
        return Duration.ofNanos(nanos.longValue());
    }
}
