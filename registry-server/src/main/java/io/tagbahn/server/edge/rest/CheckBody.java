// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.rest;

import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.model.InvalidArgument;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Parses the {@code check} object of a registration. */
final class CheckBody {

    private String kind = "";
    private String path = "/";
    private String hostHeader = "";
    private String grpcService = "";
    private String portName = "";
    private boolean tls;
    private boolean hiddenUntilPass;
    private long intervalMillis = HealthCheck.INTERVAL_DEFAULT.toMillis();
    private @Nullable Long timeoutMillis;
    private int up = HealthCheck.UP_DEFAULT;
    private int down = HealthCheck.DOWN_DEFAULT;

    private CheckBody() {}

    /** @throws InvalidArgument for a field under {@code check} */
    static HealthCheck read(JsonReader json) {
        CheckBody body = new CheckBody();
        json.object(Map.ofEntries(
                Map.entry("kind", () -> body.kind = json.text()),
                Map.entry("path", () -> body.path = json.text()),
                Map.entry("hostHeader", () -> body.hostHeader = json.text()),
                Map.entry("grpcService", () -> body.grpcService = json.text()),
                Map.entry("portName", () -> body.portName = json.text()),
                Map.entry("tls", () -> body.tls = json.bool()),
                Map.entry("hiddenUntilPass", () -> body.hiddenUntilPass = json.bool()),
                Map.entry("intervalMillis", () -> body.intervalMillis = json.number()),
                Map.entry("timeoutMillis", () -> body.timeoutMillis = json.number()),
                Map.entry("up", () -> body.up = json.integer()),
                Map.entry("down", () -> body.down = json.integer())));
        try {
            return body.check();
        } catch (InvalidArgument e) {
            throw e.within("check");
        }
    }

    private HealthCheck check() {
        Long timeout = timeoutMillis;
        long usual = Math.min(HealthCheck.TIMEOUT_DEFAULT.toMillis(), intervalMillis);
        return new HealthCheck(
                probe(),
                portName,
                tls,
                Duration.ofMillis(intervalMillis),
                Duration.ofMillis(timeout == null ? usual : timeout),
                up,
                down,
                hiddenUntilPass);
    }

    private HealthProbe probe() {
        return switch (kind.toUpperCase(Locale.ROOT)) {
            case "TCP" -> new HealthProbe.Tcp();
            case "HTTP" -> new HealthProbe.Http(path, hostHeader);
            case "GRPC" -> new HealthProbe.Grpc(grpcService);
            case "" -> throw new InvalidArgument("kind", "missing; must be one of TCP, HTTP, GRPC");
            default -> throw new InvalidArgument("kind", "must be one of TCP, HTTP, GRPC, got '" + kind + "'");
        };
    }
}
