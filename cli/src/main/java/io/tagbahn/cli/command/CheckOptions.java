// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.HelpGroup;
import io.tagbahn.cli.console.HelpGroup.Section;
import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code register} for named ports and health checks. */
@HelpGroup(Section.HEALTH)
final class CheckOptions {

    @HelpGroup(Section.INSTANCE)
    @Option(names = "--port", paramLabel = "NAME=PORT", description = "Add a named port. Repeatable.")
    private List<String> ports = List.of();

    @Option(
            names = "--check",
            paramLabel = "CHECK",
            description = "Probe the instance with tcp, http=/PATH or grpc[=SERVICE]. Lookups skip it while it"
                    + " is unhealthy.")
    private @Nullable String check;

    @Option(
            names = "--check-port",
            paramLabel = "NAME",
            description = "Probe this named port. Default: the port of --address.")
    private String portName = "";

    @Option(names = "--check-tls", description = "Probe over TLS, without verifying the certificate.")
    private boolean tls;

    @Option(
            names = "--check-host",
            paramLabel = "HOST",
            description = "Send this Host header and TLS server name with an http probe. Default: --address.")
    private String host = "";

    @Option(names = "--hidden-until-pass", description = "Keep the instance out of lookups until a probe passes.")
    private boolean hiddenUntilPass;

    @Option(
            names = "--check-interval",
            paramLabel = "DURATION",
            description = "Probe at this interval, 500ms to 1h. Default: 10s.")
    private Duration interval = HealthCheck.INTERVAL_DEFAULT;

    @Option(
            names = "--check-timeout",
            paramLabel = "DURATION",
            description = "Fail a probe after this time, 10ms to 60s and at most the interval. Default: 2s.")
    private @Nullable Duration timeout;

    @Option(
            names = "--check-up",
            paramLabel = "N",
            description = "Mark the instance healthy after this many consecutive passes. Default: 2.")
    private int up = HealthCheck.UP_DEFAULT;

    @Option(
            names = "--check-down",
            paramLabel = "N",
            description = "Mark the instance unhealthy after this many consecutive failures. Default: 3.")
    private int down = HealthCheck.DOWN_DEFAULT;

    /** Adds the named ports and the health check to an instance. */
    Instance apply(Instance instance) {
        Instance withPorts = ports.isEmpty() ? instance : instance.withNamedPorts(namedPorts());
        if (check == null) {
            if (hiddenUntilPass || !host.isEmpty()) {
                throw new InvalidArgument(hiddenUntilPass ? "--hidden-until-pass" : "--check-host", "requires --check");
            }
            return withPorts;
        }
        HealthCheck wanted = HealthCheck.of(probe(check))
                .withPortName(portName)
                .every(interval)
                .withTimes(up, down);
        HealthCheck timed = timeout == null ? wanted : wanted.withTimeout(timeout);
        HealthCheck secured = tls ? timed.withTls() : timed;
        return withPorts.withCheck(hiddenUntilPass ? secured.withHiddenUntilPass() : secured);
    }

    private HealthProbe probe(String text) {
        HealthProbe probe = HealthProbe.parse(text);
        if (host.isEmpty()) {
            return probe;
        }
        if (probe instanceof HealthProbe.Http http) {
            return new HealthProbe.Http(http.path(), host);
        }
        throw new InvalidArgument("--check-host", "requires --check http=/PATH, got '" + text + "'");
    }

    private Map<String, Integer> namedPorts() {
        Map<String, Integer> byName = new HashMap<>();
        for (String entry : ports) {
            int equals = entry.indexOf('=');
            try {
                byName.put(entry.substring(0, Math.max(0, equals)), Integer.valueOf(entry.substring(equals + 1)));
            } catch (NumberFormatException e) {
                throw new InvalidArgument("--port", "expected NAME=PORT, got '" + entry + "'");
            }
        }
        return byName;
    }
}
