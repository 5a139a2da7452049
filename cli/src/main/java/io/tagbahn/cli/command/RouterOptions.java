// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.HelpGroup;
import io.tagbahn.cli.console.HelpGroup.Section;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.Here;
import io.tagbahn.client.calls.SpreadConfig;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Locality;
import io.tagbahn.router.RateLimit;
import io.tagbahn.router.RotatedFile;
import io.tagbahn.router.RouterConfig;
import io.tagbahn.text.Causes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that apply to all protocols of the router. */
@HelpGroup(Section.ROUTING)
public final class RouterOptions {

    private static final Duration TIMEOUT_MAX = Duration.ofHours(1);
    /** Below the time that the process allows itself after a signal. */
    private static final Duration DRAIN_MAX = Duration.ofMinutes(4);

    private static final RouterConfig DEFAULTS = RouterConfig.defaults();

    /** The ways to choose an instance. */
    public enum Balance {
        NEAREST,
        RANDOM;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Option(
            names = "--node",
            paramLabel = "NODE",
            description = "Prefer this machine. Default: TAGBAHN_NODE or NODE_HOSTNAME.")
    private @Nullable String node;

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            description = "Then prefer this zone. Default: TAGBAHN_ZONE or NODE_ZONE.")
    private @Nullable String zone;

    @Option(
            names = "--region",
            paramLabel = "REGION",
            description = "Then prefer this region. Default: TAGBAHN_REGION or NODE_REGION.")
    private @Nullable String region;

    @Option(
            names = "--balance",
            paramLabel = "MODE",
            description = "Choose by weight among the nearest instances (nearest, the default), or among all (random).")
    private Balance balance = Balance.NEAREST;

    @Option(
            names = "--request-timeout",
            paramLabel = "DURATION",
            description = "Wait this long for a response to start, including retries. Default: 30s.")
    private Duration requestTimeout = DEFAULTS.calls().timeout();

    @Option(
            names = "--rate-limit",
            paramLabel = "N",
            description = "Allow each caller this many calls per second to each target. Default: no limit.")
    private int rateLimit;

    @Option(
            names = "--target-rate-limit",
            paramLabel = "N",
            description = "Allow all callers together this many calls per second to each target. Default: no limit.")
    private int targetRateLimit;

    @Option(
            names = "--drain-timeout",
            paramLabel = "DURATION",
            description = "After SIGTERM, let calls in flight continue for this long. Default: 30s.")
    private Duration drainTimeout = DEFAULTS.drainTimeout();

    @HelpGroup(Section.OUTPUT)
    @Option(
            names = "--access-log",
            paramLabel = "FILE",
            description = "Append one JSON line per call to this file, or to standard error for -.")
    private @Nullable Path accessLog;

    @HelpGroup(Section.OUTPUT)
    @Option(
            names = "--trace-endpoint",
            paramLabel = "URL",
            description = "Send spans to this OTLP collector, such as http://127.0.0.1:4318/v1/traces.")
    private @Nullable URI traceEndpoint;

    @HelpGroup(Section.OUTPUT)
    @Option(
            names = "--trace-share",
            paramLabel = "RATIO",
            description = "Trace this share of the calls that arrive without a trace context. Default: 0.01.")
    private double traceShare = 0.01;

    RouterConfig config(Environment environment) {
        CallerConfig calls = DEFAULTS.calls()
                .withTimeout(within("--request-timeout", requestTimeout, Duration.ofMillis(1), TIMEOUT_MAX))
                .withSpread(SpreadConfig.defaults()
                        .near(here(environment))
                        .chosenBy(
                                balance == Balance.RANDOM ? SpreadConfig.Choice.RANDOM : SpreadConfig.Choice.BALANCED));
        return new RouterConfig(
                calls,
                new RateLimit(rate("--rate-limit", rateLimit), rate("--target-rate-limit", targetRateLimit)),
                Optional.empty(),
                Optional.ofNullable(traceEndpoint).map(this::tracing),
                within("--drain-timeout", drainTimeout, Duration.ZERO, DRAIN_MAX));
    }

    private Locality here(Environment environment) {
        Locality detected = Here.from(environment.variables());
        return new Locality(
                Optional.ofNullable(node).or(detected::node),
                Optional.ofNullable(zone).or(detected::zone),
                Optional.ofNullable(region).or(detected::region));
    }

    private RouterConfig.Tracing tracing(URI endpoint) {
        if (endpoint.getHost() == null || !String.valueOf(endpoint.getScheme()).matches("https?")) {
            throw new InvalidArgument("--trace-endpoint", "must be an http or https URL, got '" + endpoint + "'");
        }
        if (!(traceShare >= 0 && traceShare <= 1)) {
            throw new InvalidArgument("--trace-share", "must be between 0 and 1, got " + traceShare);
        }
        return new RouterConfig.Tracing(endpoint, traceShare);
    }

    private static int rate(String option, int perSecond) {
        if (perSecond < 0 || perSecond > RateLimit.MAX) {
            throw new InvalidArgument(option, "must be between 0 and " + RateLimit.MAX + ", got " + perSecond);
        }
        return perSecond;
    }

    static Duration within(String option, Duration value, Duration min, Duration max) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw new InvalidArgument(
                    option,
                    "must be between " + UsageError.format(min) + " and " + UsageError.format(max) + ", got "
                            + UsageError.format(value));
        }
        return value;
    }

    /** Opens the access log, or returns null if none was requested. */
    @Nullable
    OutputStream openAccessLog(Environment environment) {
        if (accessLog == null) {
            return null;
        }
        if (accessLog.toString().equals("-")) {
            // Passes on whole lines only, so that no line of the log lands inside one.
            return new ByteArrayOutputStream() {
                @Override
                public void flush() throws IOException {
                    writeTo(environment.err());
                    reset();
                }
            };
        }
        try {
            return new RotatedFile(accessLog);
        } catch (IOException e) {
            throw new InvalidArgument("--access-log", "cannot write " + accessLog + ": " + Causes.reason(e));
        }
    }
}
