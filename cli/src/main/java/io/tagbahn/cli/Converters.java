// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import io.tagbahn.cli.command.DiscoverCommand.Mode;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.InvalidArgument;
import java.math.BigDecimal;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.TypeConversionException;

/** Parsers for option values. */
final class Converters {

    private static final Pattern DURATION = Pattern.compile("([0-9]{1,18}(?:\\.[0-9]{1,9})?)(ms|s|m|h|d)");
    private static final Map<String, Duration> UNITS = Map.of(
            "ms",
            Duration.ofMillis(1),
            "s",
            Duration.ofSeconds(1),
            "m",
            Duration.ofMinutes(1),
            "h",
            Duration.ofHours(1),
            "d",
            Duration.ofDays(1));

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

    static Path path(String text) {
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            throw new TypeConversionException("'" + text + "' is not a valid path: " + e.getReason());
        }
    }

    static int integer(String text) {
        long number = longInteger(text);
        if (number != (int) number) {
            throw new TypeConversionException("'" + text + "' is out of range");
        }
        return (int) number;
    }

    static long longInteger(String text) {
        try {
            return Long.parseLong(text.strip());
        } catch (NumberFormatException e) {
            throw new TypeConversionException(
                    "'" + text + (text.matches("[+-]?[0-9]+") ? "' is out of range" : "' is not a whole number"));
        }
    }

    static Mode mode(String text) {
        return text.equalsIgnoreCase("specialize") ? Mode.SPECIALISE : constant(Mode.class, text);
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

    /** Parses a duration such as {@code 500ms}, {@code 1s}, {@code 1.5m}, {@code 2h} or {@code 7d}. */
    static Duration duration(String text) {
        Matcher matcher = DURATION.matcher(text);
        if (!matcher.matches()) {
            throw new TypeConversionException(
                    "'" + text + "' is not a duration; use a form such as 500ms, 1s, 2m, 1h or 7d");
        }
        Duration unit = UNITS.getOrDefault(matcher.group(2), Duration.ZERO);
        BigDecimal nanos = new BigDecimal(matcher.group(1)).multiply(BigDecimal.valueOf(unit.toNanos()));
        if (nanos.compareTo(BigDecimal.valueOf(DURATION_MAX.toSeconds()).movePointRight(9)) > 0) {
            throw new TypeConversionException(
                    "'" + text + "' is too long; the limit is " + DURATION_MAX.toDays() + "d");
        }
        return Duration.ofNanos(nanos.longValue());
    }
}
