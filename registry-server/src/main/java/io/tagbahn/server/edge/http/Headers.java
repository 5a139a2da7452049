// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.netty.handler.codec.http.HttpHeaders;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.CallerKind;
import io.tagbahn.model.CallerRow;
import io.tagbahn.model.Criticality;
import io.tagbahn.model.InvalidArgument;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Reads the call context from request headers. */
final class Headers {

    static final String DEADLINE = "tagbahn-deadline-millis";
    static final String CRITICALITY = "tagbahn-criticality";
    static final String CALLER = "tagbahn-caller";
    static final String CALLER_KIND = "tagbahn-caller-kind";
    static final String ATTEMPT = "tagbahn-attempt";
    static final String TRACE_PARENT = "traceparent";
    static final String AUTHORIZATION = "authorization";

    /** Carries the token if a proxy uses Authorization for its own login. It takes precedence. */
    static final String TOKEN = "tagbahn-token";

    private static final String BEARER = "bearer ";

    /** Headers that reverse proxies commonly add. */
    private static final List<String> FORWARDING =
            List.of("forwarded", "via", "x-forwarded-for", "x-forwarded-host", "x-forwarded-prefix", "x-real-ip");

    private Headers() {}

    /** Returns the headers keyed by lower-case name. Repeated headers are joined by commas. */
    static Map<String, String> of(HttpHeaders headers) {
        Map<String, String> all = new LinkedHashMap<>();
        for (Iterator<Map.Entry<CharSequence, CharSequence>> each = headers.iteratorCharSequence(); each.hasNext(); ) {
            Map.Entry<CharSequence, CharSequence> header = each.next();
            String name = header.getKey().toString().toLowerCase(Locale.ROOT);
            String before = all.put(name, header.getValue().toString());
            if (before != null) {
                all.put(name, before + ", " + header.getValue());
            }
        }
        return all;
    }

    /** @throws InvalidArgument naming the invalid header */
    static CallContext context(Map<String, String> headers) {
        Optional<Duration> deadline = Optional.ofNullable(headers.get(DEADLINE))
                .map(text -> Duration.ofMillis(HttpCall.number(DEADLINE, text)));
        Optional<String> caller = named(headers, CALLER);
        Optional<String> trace = named(headers, TRACE_PARENT);
        Optional<String> token =
                named(headers, TOKEN).or(() -> named(headers, AUTHORIZATION).flatMap(Headers::bearer));
        long attempt = Optional.ofNullable(headers.get(ATTEMPT))
                .map(text -> HttpCall.number(ATTEMPT, text))
                .orElse(0L);
        if (attempt > Integer.MAX_VALUE) {
            throw new InvalidArgument(ATTEMPT, "must be between 0 and " + Integer.MAX_VALUE + ", got " + attempt);
        }
        Criticality criticality = criticality(headers);
        CallerKind kind = callerKind(headers);
        if (caller.isEmpty() && headers.getOrDefault("user-agent", "").startsWith("Prometheus/")) {
            caller = Optional.of(CallerRow.PROMETHEUS);
            kind = CallerKind.AUTOMATIC;
        }
        try {
            return new CallContext(
                    deadline,
                    criticality,
                    caller,
                    trace,
                    token,
                    (int) attempt,
                    Optional.empty(),
                    Optional.empty(),
                    true,
                    false,
                    kind,
                    Optional.empty());
        } catch (InvalidArgument e) {
            throw e.at(
                    switch (e.field()) {
                        case "caller" -> CALLER;
                        case "traceParent" -> TRACE_PARENT;
                        case "token" -> named(headers, TOKEN).isPresent() ? TOKEN : AUTHORIZATION;
                        default -> e.field();
                    });
        }
    }

    private static Optional<String> named(Map<String, String> headers, String name) {
        return Optional.ofNullable(headers.get(name)).filter(text -> !text.isEmpty());
    }

    /** Returns the bearer token. Credentials of other schemes, such as Basic, are a proxy's and are ignored. */
    private static Optional<String> bearer(String authorization) {
        if (authorization.indexOf(' ') < 0) {
            throw new InvalidArgument(AUTHORIZATION, "must have the form 'Bearer TOKEN'");
        }
        return isBearer(authorization)
                ? Optional.of(authorization.substring(BEARER.length()).strip())
                : Optional.empty();
    }

    private static boolean isBearer(String authorization) {
        return authorization.regionMatches(true, 0, BEARER, 0, BEARER.length());
    }

    /** Returns true if the headers show that the request came through a proxy. */
    static boolean showProxy(Map<String, String> headers) {
        return !Collections.disjoint(headers.keySet(), FORWARDING)
                || named(headers, AUTHORIZATION).filter(text -> !isBearer(text)).isPresent();
    }

    private static CallerKind callerKind(Map<String, String> headers) {
        String text = headers.getOrDefault(CALLER_KIND, "configured");
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "configured" -> CallerKind.CONFIGURED;
            case "automatic" -> CallerKind.AUTOMATIC;
            case "person" -> CallerKind.PERSON;
            default ->
                throw new InvalidArgument(
                        CALLER_KIND, "must be one of configured, automatic, person, got '" + text + "'");
        };
    }

    private static Criticality criticality(Map<String, String> headers) {
        String text = headers.getOrDefault(CRITICALITY, "normal");
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "sheddable" -> Criticality.SHEDDABLE;
            case "normal" -> Criticality.NORMAL;
            case "critical" -> Criticality.CRITICAL;
            default ->
                throw new InvalidArgument(
                        CRITICALITY, "must be one of sheddable, normal, critical, got '" + text + "'");
        };
    }
}
