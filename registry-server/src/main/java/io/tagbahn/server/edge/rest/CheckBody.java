// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.rest;

import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.model.InvalidArgument;
import java.io.IOException;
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
    private long intervalMillis = HealthCheck.INTERVAL_DEFAULT.toMillis();
    private @Nullable Long timeoutMillis;
    private int up = HealthCheck.UP_DEFAULT;
    private int down = HealthCheck.DOWN_DEFAULT;

    private CheckBody() {}

    /** @throws InvalidArgument for a field under {@code check} */
    static HealthCheck read(JsonReader json) throws IOException {
        CheckBody body = new CheckBody();
        json.object(Map.of(
                "kind", () -> body.kind = json.text(),
                "path", () -> body.path = json.text(),
                "hostHeader", () -> body.hostHeader = json.text(),
                "grpcService", () -> body.grpcService = json.text(),
                "portName", () -> body.portName = json.text(),
                "tls", () -> body.tls = json.bool(),
                "intervalMillis", () -> body.intervalMillis = json.number(),
                "timeoutMillis", () -> body.timeoutMillis = json.number(),
                "up", () -> body.up = json.integer(),
                "down", () -> body.down = json.integer()));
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
                down);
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
