// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.edge.http.LenientJson;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses durations in Go's syntax, such as {@code 1m30s} or {@code 1.5h}. */
final class GoDuration {

    private static final int CHARS_MAX = 64;
    private static final Pattern PART = Pattern.compile("(\\d+\\.?\\d*|\\.\\d+)(ns|us|µs|ms|s|m|h)");
    private static final Pattern NANOS = Pattern.compile("\\d{1,18}");
    private static final BigDecimal NANOS_MAX = BigDecimal.valueOf(Long.MAX_VALUE);

    private GoDuration() {}

    /** Reads a field, in which a plain number counts nanoseconds. Absent and zero mean the same. */
    static Optional<Duration> of(LenientJson field) {
        String text = field.text();
        return NANOS.matcher(text).matches()
                ? Optional.of(Duration.ofNanos(Long.parseLong(text))).filter(duration -> !duration.isZero())
                : parse(field.path(), text);
    }

    /** Returns empty for an empty text and for zero. */
    static Optional<Duration> parse(String field, String text) {
        BigDecimal nanos = BigDecimal.ZERO;
        Matcher part = PART.matcher(text);
        for (int at = text.equals("0") ? 1 : 0; at < text.length(); at = part.end()) {
            if (text.length() > CHARS_MAX || !part.region(at, text.length()).lookingAt()) {
                throw new InvalidArgument(field, "must be a duration such as 10s or 1m30s");
            }
            nanos = nanos.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(nanosOf(part.group(2)))));
        }
        return Optional.of(Duration.ofNanos(nanos.min(NANOS_MAX).longValue())).filter(duration -> !duration.isZero());
    }

    private static long nanosOf(String unit) {
        return switch (unit) {
            case "ns" -> 1;
            case "ms" -> 1_000_000;
            case "s" -> 1_000_000_000L;
            case "m" -> 60_000_000_000L;
            case "h" -> 3_600_000_000_000L;
            default -> 1_000;
        };
    }
}
