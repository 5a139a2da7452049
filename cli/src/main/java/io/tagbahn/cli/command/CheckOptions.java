// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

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

/** How an instance says that the registry is to check it. */
final class CheckOptions {

    @Option(
            names = "--port",
            paramLabel = "NAME=PORT",
            description = "A further port of the instance, by name. Repeatable.")
    private List<String> ports = List.of();

    @Option(
            names = "--check",
            paramLabel = "CHECK",
            description = "Has the registry check the instance: tcp, http=/PATH or grpc[=SERVICE]. While it fails, the"
                    + " instance is not handed out.")
    private @Nullable String check;

    @Option(
            names = "--check-port",
            paramLabel = "NAME",
            description = "Which of the ports of --port is checked. Default: that of --address.")
    private String portName = "";

    @Option(names = "--check-tls", description = "Checks by TLS. The certificate isn't verified.")
    private boolean tls;

    @Option(
            names = "--check-interval",
            paramLabel = "DURATION",
            description = "Between two checks; 500ms to 1h. Default: 10s.")
    private Duration interval = HealthCheck.INTERVAL_DEFAULT;

    @Option(
            names = "--check-timeout",
            paramLabel = "DURATION",
            description = "How long a check may take; 10ms to 60s, at most the interval. Default: 2s.")
    private @Nullable Duration timeout;

    @Option(
            names = "--check-up",
            paramLabel = "N",
            description = "Checks that must pass in a row until it is handed out again. Default: 2.")
    private int up = HealthCheck.UP_DEFAULT;

    @Option(
            names = "--check-down",
            paramLabel = "N",
            description = "Checks that must fail in a row until it isn't handed out. Default: 3.")
    private int down = HealthCheck.DOWN_DEFAULT;

    /** The instance with its ports and its check. */
    Instance apply(Instance instance) {
        Instance reached = ports.isEmpty() ? instance : instance.withNamedPorts(namedPorts());
        if (check == null) {
            return reached;
        }
        HealthCheck wanted = HealthCheck.of(HealthProbe.parse(check))
                .withPortName(portName)
                .every(interval)
                .withTimes(up, down);
        HealthCheck timed = timeout == null ? wanted : wanted.withTimeout(timeout);
        return reached.withCheck(tls ? timed.withTls() : timed);
    }

    private Map<String, Integer> namedPorts() {
        Map<String, Integer> byName = new HashMap<>();
        for (String entry : ports) {
            int equals = entry.indexOf('=');
            try {
                byName.put(entry.substring(0, Math.max(0, equals)), Integer.valueOf(entry.substring(equals + 1)));
            } catch (NumberFormatException e) {
                throw new InvalidArgument("--port", "'" + entry + "' is not NAME=PORT");
            }
        }
        return byName;
    }
}
