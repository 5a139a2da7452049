// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;

/**
 * One of several health checks of an instance. {@link NamedChecks} describes how they are stored and combined.
 *
 * @param id unique within the instance
 * @param initial the status until the first result
 * @param deregisterAfter how long the check may be critical before the instance is deregistered
 * @param details text that only the API which registered the check interprets; may be empty
 */
public record NamedCheck(
        String id,
        String name,
        String notes,
        Kind kind,
        CheckStatus initial,
        Optional<Duration> deregisterAfter,
        String details) {

    public static final int ID_CHARS_MAX = 600;

    /** The longest TTL or deregistration delay. */
    public static final Duration DURATION_MAX = Duration.ofDays(3_650);

    /** The source of a check's results. */
    public sealed interface Kind {}

    /** The registry probes a port, on the instance's host unless the options name another. */
    public record Probed(int port, HealthCheck check, ProbeOptions options) implements Kind {

        public Probed {
            if (port < 1 || port > 65_535) {
                throw new InvalidArgument("port", "must be between 1 and 65535, got " + port);
            }
        }

        /** Returns the instance as a prober must see it: with this port, this check and these options. */
        public Instance target(Instance instance) {
            return options.carriedBy(Instance.of(instance.serviceName(), new HostPort(instance.host(), port))
                    .withId(instance.id())
                    .withCheck(check));
        }
    }

    /** The instance reports its status, and becomes critical if it is silent for the TTL. */
    public record Ttl(Duration ttl) implements Kind {

        public Ttl {
            checkDuration("ttl", ttl);
        }
    }

    /** The status is the initial one, until the instance registers again. */
    public record Fixed() implements Kind {}

    /** @throws InvalidArgument if a field is out of range */
    public NamedCheck {
        if (id.isEmpty() || id.length() > ID_CHARS_MAX) {
            throw new InvalidArgument("id", "must have 1 to " + ID_CHARS_MAX + " characters, got " + id.length());
        }
        deregisterAfter.ifPresent(delay -> checkDuration("deregisterAfter", delay));
    }

    private static void checkDuration(String field, Duration duration) {
        if (duration.compareTo(DURATION_MAX) > 0 || duration.toMillis() < 1) {
            throw new InvalidArgument(field, "must be between 1 ms and " + DURATION_MAX.toDays() + " days");
        }
    }

    /** Returns the check as space-separated {@code key=value} pairs. Durations are in milliseconds. */
    String text() {
        Map<String, Object> pairs = new LinkedHashMap<>();
        pairs.put("id", id);
        if (kind instanceof Ttl reported) {
            pairs.put("ttl", reported.ttl().toMillis());
        } else if (kind instanceof Probed probed) {
            HealthCheck check = probed.check();
            if (check.probe() instanceof HealthProbe.Http http) {
                pairs.put("probe", "http=" + http.path());
                pairs.put("host", http.host());
            } else {
                pairs.put("probe", check.probe().text());
            }
            pairs.put("port", probed.port());
            pairs.put("tls", check.tls() ? "true" : "");
            pairs.put("interval", check.interval().toMillis());
            pairs.put("timeout", check.timeout().toMillis());
            pairs.put("up", check.up());
            pairs.put("down", check.down());
            pairs.putAll(probed.options().pairs());
        }
        pairs.put("status", initial.text());
        deregisterAfter.ifPresent(delay -> pairs.put("deregister-after", delay.toMillis()));
        pairs.put("name", name);
        pairs.put("notes", notes);
        pairs.put("details", details);
        pairs.values().removeIf(""::equals);
        StringJoiner text = new StringJoiner(" ");
        pairs.forEach((key, value) ->
                text.add(key + "=" + value.toString().replace("%", "%25").replace(" ", "%20")));
        return text.toString();
    }

    /** Parses the form of {@link #text}. Returns empty if the text is malformed. */
    static Optional<NamedCheck> parse(String text) {
        Map<String, String> pairs = new HashMap<>();
        for (String pair : text.split(" ", -1)) {
            int equals = pair.indexOf('=');
            pairs.put(
                    pair.substring(0, Math.max(0, equals)),
                    pair.substring(equals + 1).replace("%20", " ").replace("%25", "%"));
        }
        UnaryOperator<String> value = key -> pairs.getOrDefault(key, "");
        try {
            return Optional.of(new NamedCheck(
                    value.apply("id"),
                    value.apply("name"),
                    value.apply("notes"),
                    kind(value),
                    CheckStatus.parse("status", value.apply("status")),
                    Optional.ofNullable(pairs.get("deregister-after")).map(NamedCheck::millis),
                    value.apply("details")));
        } catch (InvalidArgument | NumberFormatException | ArithmeticException e) {
            return Optional.empty();
        }
    }

    private static Kind kind(UnaryOperator<String> value) {
        if (!value.apply("ttl").isEmpty()) {
            return new Ttl(millis(value.apply("ttl")));
        }
        if (value.apply("probe").isEmpty()) {
            return new Fixed();
        }
        HealthProbe probe = HealthProbe.parse(value.apply("probe"));
        return new Probed(
                Integer.parseInt(value.apply("port")),
                new HealthCheck(
                        probe instanceof HealthProbe.Http http
                                ? new HealthProbe.Http(http.path(), value.apply("host"))
                                : probe,
                        "",
                        value.apply("tls").equals("true"),
                        millis(value.apply("interval")),
                        millis(value.apply("timeout")),
                        Integer.parseInt(value.apply("up")),
                        Integer.parseInt(value.apply("down"))),
                ProbeOptions.parse(value));
    }

    private static Duration millis(String text) {
        return Duration.ofMillis(Long.parseLong(text));
    }
}
