// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.Host;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The settings of a named check's probe that a {@link HealthCheck} cannot express. A node of an earlier release skips
 * them, and runs the {@code HealthCheck} alone.
 *
 * @param address the host to probe instead of the instance's
 * @param interval replaces the check's interval, and may be longer than a {@code HealthCheck} allows
 * @param timeout replaces the check's timeout, and may be longer than the interval
 * @param serverName the name to send in the TLS handshake, or empty for the host's
 * @param head whether an HTTP probe sends HEAD instead of GET
 * @param redirects whether an HTTP probe follows redirects that stay on its host
 * @param warnAfter consecutive failures that give the check the status warning, or 0 for none
 */
public record ProbeOptions(
        Optional<Host> address,
        Optional<Duration> interval,
        Optional<Duration> timeout,
        String serverName,
        boolean head,
        boolean redirects,
        int warnAfter) {

    /** A probe occupies one of the node's slots for up to this long. */
    public static final Duration TIMEOUT_MAX = Duration.ofMinutes(5);

    public static final ProbeOptions NONE =
            new ProbeOptions(Optional.empty(), Optional.empty(), Optional.empty(), "", false, false, 0);

    /** Starts the metadata keys in which the target of a probe carries its options. The keys are never stored. */
    private static final String PREFIX = "tagbahn.check.option.";

    /** @throws InvalidArgument if a field is out of range */
    public ProbeOptions {
        interval.ifPresent(given -> check("interval", given, HealthCheck.INTERVAL_MIN, NamedCheck.DURATION_MAX));
        timeout.ifPresent(given -> check("timeout", given, Duration.ofMillis(1), TIMEOUT_MAX));
    }

    private static void check(String field, Duration duration, Duration min, Duration max) {
        if (duration.compareTo(min) < 0 || duration.compareTo(max) > 0) {
            throw new InvalidArgument(field, "must be between " + min.toMillis() + " and " + max.toMillis() + " ms");
        }
    }

    /** Returns the options of an instance that {@link NamedCheck.Probed#target} built. Other instances have none. */
    public static ProbeOptions of(Instance target) {
        try {
            return target.metadata().isEmpty()
                    ? NONE
                    : parse(key -> target.metadata().getOrDefault(PREFIX + key, ""));
        } catch (InvalidArgument | NumberFormatException e) {
            return NONE;
        }
    }

    Instance carriedBy(Instance target) {
        Map<String, String> metadata = new HashMap<>();
        pairs().forEach((key, value) -> metadata.put(PREFIX + key, value));
        return target.withMetadata(metadata);
    }

    /** Returns the options that are set. Durations are in milliseconds. */
    Map<String, String> pairs() {
        Map<String, String> pairs = new LinkedHashMap<>();
        address.ifPresent(host -> pairs.put("address", host.toString()));
        interval.ifPresent(given -> pairs.put("exact-interval", Long.toString(given.toMillis())));
        timeout.ifPresent(given -> pairs.put("exact-timeout", Long.toString(given.toMillis())));
        pairs.put("server-name", serverName);
        pairs.put("head", head ? "true" : "");
        pairs.put("redirects", redirects ? "true" : "");
        pairs.put("warn", warnAfter > 0 ? Integer.toString(warnAfter) : "");
        pairs.values().removeIf(String::isEmpty);
        return pairs;
    }

    /** Reads the form of {@link #pairs}, from a function that returns an empty string for an absent key. */
    static ProbeOptions parse(UnaryOperator<String> value) {
        return new ProbeOptions(
                given(value, "address").map(Host::parse),
                given(value, "exact-interval").map(Long::parseLong).map(Duration::ofMillis),
                given(value, "exact-timeout").map(Long::parseLong).map(Duration::ofMillis),
                value.apply("server-name"),
                value.apply("head").equals("true"),
                value.apply("redirects").equals("true"),
                given(value, "warn").map(Integer::parseInt).orElse(0));
    }

    private static Optional<String> given(UnaryOperator<String> value, String key) {
        return Optional.of(value.apply(key)).filter(text -> !text.isEmpty());
    }
}
