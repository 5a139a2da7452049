// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.FailureKind;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What HTTP's methods, statuses and {@code Retry-After} mean for failover (RFC 9110). The router, {@code HttpCaller} and Spring's load
 * balancer share these rules.
 */
public final class HttpRules {

    private static final Set<String> IDEMPOTENT = Set.of("GET", "HEAD", "OPTIONS", "TRACE", "PUT", "DELETE");
    private static final Pattern SECONDS = Pattern.compile("[0-9]{1,18}");
    private static final DateTimeFormatter ASCTIME =
            DateTimeFormatter.ofPattern("EEE MMM ppd HH:mm:ss uuuu", Locale.US).withZone(ZoneOffset.UTC);

    private HttpRules() {}

    public static boolean isIdempotent(String method) {
        return IDEMPOTENT.contains(method);
    }

    /** Classifies a status. A 503 is no rejection, because a proxy may send it after the host has executed the request. */
    public static FailureKind kindOf(int status) {
        if (status == 429) {
            return FailureKind.REJECTED;
        }
        return status >= 500 ? FailureKind.HOST_FAILED : FailureKind.ANSWERED;
    }

    /** Returns whether a status asks to try elsewhere, and is not just an error. */
    public static boolean isOverloaded(int status) {
        return status == 429 || status == 503 || status == 508;
    }

    /**
     * Returns whether a request may be sent again after a failure.
     *
     * @param isRanked whether the target has a {@code LIMIT}, and so backups for the requests that are rejected
     */
    public static boolean isSafeToRepeat(FailureKind kind, boolean isIdempotent, boolean isRanked) {
        return isIdempotent || kind == FailureKind.NOT_SENT || (kind == FailureKind.REJECTED && isRanked);
    }

    /**
     * Returns the pause that a {@code Retry-After} header asks for, unless it is absent, malformed or in the past.
     *
     * @param date the response's {@code Date}. A point in time is compared with it, because the host's clock may differ from ours
     * @param now takes the place of a date that is absent or malformed
     */
    public static Optional<Duration> retryAfter(@Nullable String value, @Nullable String date, Instant now) {
        if (value != null && SECONDS.matcher(value).matches()) {
            return Optional.of(Duration.ofSeconds(Long.parseLong(value)));
        }
        return parseDate(value, now)
                .map(end -> Duration.between(parseDate(date, now).orElse(now), end))
                .filter(pause -> !pause.isNegative());
    }

    /** Reads the three formats of RFC 9110, section 5.6.7. */
    private static Optional<Instant> parseDate(@Nullable String text, Instant now) {
        if (text == null) {
            return Optional.empty();
        }
        DateTimeFormatter format = DateTimeFormatter.RFC_1123_DATE_TIME;
        if (text.contains("day,")) {
            format = rfc850(now);
        } else if (text.indexOf(' ') == 3) {
            format = ASCTIME;
        }
        try {
            return Optional.of(format.parse(text, Instant::from));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    /** Its year has two digits, and is at most 50 years ahead. */
    private static DateTimeFormatter rfc850(Instant now) {
        return new DateTimeFormatterBuilder()
                .appendPattern("EEEE, dd-MMM-")
                .appendValueReduced(
                        ChronoField.YEAR, 2, 2, now.atZone(ZoneOffset.UTC).getYear() - 49)
                .appendPattern(" HH:mm:ss 'GMT'")
                .toFormatter(Locale.US)
                .withZone(ZoneOffset.UTC);
    }
}
