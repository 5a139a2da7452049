// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.config;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.text.Durations;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;

/**
 * The allowed values of a numeric setting, and the parser for numbers with units.
 *
 * @param min inclusive; in bytes for a size and in milliseconds for a duration
 * @param max inclusive, in the same unit
 */
public record NumberRange(Setting.Kind kind, long min, long max) {

    private record Unit(String suffix, long factor) {}

    private static final int DIGITS_MAX = 30;
    private static final Unit NONE = new Unit("", 1);

    // A number is printed in the first unit that divides it.
    private static final List<Unit> SIZES = List.of(
            new Unit("GiB", 1L << 30),
            new Unit("MiB", 1L << 20),
            new Unit("KiB", 1L << 10),
            NONE,
            new Unit("GB", 1_000_000_000),
            new Unit("MB", 1_000_000),
            new Unit("kB", 1_000),
            new Unit("B", 1));

    private static final List<Unit> DURATIONS = List.of(
            new Unit("d", 86_400_000),
            new Unit("h", 3_600_000),
            new Unit("m", 60_000),
            new Unit("s", 1_000),
            new Unit("ms", 1));

    /** @throws InvalidArgument if the text is not a number with a known unit, or is out of range */
    public long parse(String text) {
        OptionalLong number = kind == Setting.Kind.DURATION ? millis(text) : whole(text);
        if (number.isEmpty() || number.getAsLong() < min || number.getAsLong() > max) {
            throw Setting.invalidValue("must be " + this + unitHint());
        }
        return number.getAsLong();
    }

    private static OptionalLong millis(String text) {
        try {
            Duration duration =
                    Durations.parse(text.replaceFirst("\\s+(?=\\p{Alpha})", "").toLowerCase(Locale.ROOT));
            return duration.toNanos() % 1_000_000 == 0 ? OptionalLong.of(duration.toMillis()) : OptionalLong.empty();
        } catch (IllegalArgumentException e) {
            return OptionalLong.empty();
        }
    }

    private OptionalLong whole(String text) {
        int end = 0;
        while (end < text.length() && text.charAt(end) >= '0' && text.charAt(end) <= '9') {
            end++;
        }
        String suffix = text.substring(end).strip();
        for (Unit unit : units()) {
            if (end > 0 && end <= DIGITS_MAX && unit.suffix().equalsIgnoreCase(suffix)) {
                BigInteger number = new BigInteger(text.substring(0, end)).multiply(BigInteger.valueOf(unit.factor()));
                return number.bitLength() < Long.SIZE ? OptionalLong.of(number.longValue()) : OptionalLong.empty();
            }
        }
        return OptionalLong.empty();
    }

    private List<Unit> units() {
        return switch (kind) {
            case BYTES -> SIZES;
            case DURATION -> DURATIONS;
            default -> List.of(NONE);
        };
    }

    private String unitHint() {
        return switch (kind) {
            case BYTES -> " (whole bytes, or with a unit: kB, MB, GB, KiB, MiB, GiB)";
            case DURATION -> " (whole milliseconds, with a unit: ms, s, m, h, d)";
            default -> "";
        };
    }

    /** Formats a number as it would be written in a settings file. */
    public String format(long number) {
        List<Unit> units = units();
        Unit unit = units.stream()
                .filter(each -> number >= each.factor() && number % each.factor() == 0)
                .findFirst()
                .orElse(units.get(units.size() - 1));
        return number / unit.factor() + unit.suffix();
    }

    @Override
    public String toString() {
        return "between " + format(min) + " and " + format(max);
    }
}
