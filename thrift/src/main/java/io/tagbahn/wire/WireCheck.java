// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.wire;

import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.thrift.CheckKind;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Maps {@link HealthCheck} to and from its Thrift type. */
final class WireCheck {

    private WireCheck() {}

    /** @throws InvalidArgument with a field under {@code check} */
    static HealthCheck fromWire(io.tagbahn.thrift.HealthCheck wire) {
        try {
            Duration interval = wire.isSetIntervalMillis()
                    ? Duration.ofMillis(wire.getIntervalMillis())
                    : HealthCheck.INTERVAL_DEFAULT;
            Duration usual =
                    interval.compareTo(HealthCheck.TIMEOUT_DEFAULT) < 0 ? interval : HealthCheck.TIMEOUT_DEFAULT;
            return new HealthCheck(
                    probe(wire),
                    orEmpty(wire.getPortName()),
                    wire.isTls(),
                    interval,
                    wire.isSetTimeoutMillis() ? Duration.ofMillis(wire.getTimeoutMillis()) : usual,
                    wire.isSetUp() ? wire.getUp() : HealthCheck.UP_DEFAULT,
                    wire.isSetDown() ? wire.getDown() : HealthCheck.DOWN_DEFAULT,
                    wire.isHiddenUntilPass());
        } catch (InvalidArgument e) {
            throw e.within("check");
        }
    }

    private static HealthProbe probe(io.tagbahn.thrift.HealthCheck wire) {
        CheckKind kind = wire.getKind();
        if (kind == null) {
            throw new InvalidArgument("kind", "must be one of TCP, HTTP, GRPC");
        }
        return switch (kind) {
            case TCP -> new HealthProbe.Tcp();
            case HTTP -> new HealthProbe.Http(wire.isSetPath() ? wire.getPath() : "/", orEmpty(wire.getHostHeader()));
            case GRPC -> new HealthProbe.Grpc(orEmpty(wire.getGrpcService()));
        };
    }

    private static String orEmpty(@Nullable String text) {
        return text == null ? "" : text;
    }

    static io.tagbahn.thrift.HealthCheck toWire(HealthCheck check) {
        io.tagbahn.thrift.HealthCheck wire = new io.tagbahn.thrift.HealthCheck()
                .setIntervalMillis(check.interval().toMillis())
                .setTimeoutMillis(check.timeout().toMillis())
                .setUp(check.up())
                .setDown(check.down());
        if (check.tls()) {
            wire.setTls(true);
        }
        if (check.hiddenUntilPass()) {
            wire.setHiddenUntilPass(true);
        }
        if (!check.portName().isEmpty()) {
            wire.setPortName(check.portName());
        }
        HealthProbe probe = check.probe();
        if (probe instanceof HealthProbe.Http http) {
            wire.setKind(CheckKind.HTTP).setPath(http.path());
            return http.host().isEmpty() ? wire : wire.setHostHeader(http.host());
        } else if (probe instanceof HealthProbe.Grpc grpc) {
            wire.setKind(CheckKind.GRPC);
            return grpc.service().isEmpty() ? wire : wire.setGrpcService(grpc.service());
        }
        return wire.setKind(CheckKind.TCP);
    }
}
