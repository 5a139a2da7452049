// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HealthCheckTest {

    private static final HealthCheck TCP = HealthCheck.of(new HealthProbe.Tcp());

    @ParameterizedTest
    @ValueSource(strings = {"tcp", "http=/", "http=/ready?full=1&x=%20", "grpc", "grpc=obras.v1.Obras"})
    void probeTextRoundTrips(String text) {
        assertThat(HealthProbe.parse(text).text()).isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "udp",
                "tcp=1",
                "http=ready",
                "http=/a b",
                "http=/a\r\nX: y",
                "http=",
                "http=/\u00e9",
                "grpc=a b",
                "http://10.0.0.1/"
            })
    void invalidProbeIsRejected(String text) {
        assertThatThrownBy(() -> HealthProbe.parse(text)).isInstanceOf(InvalidArgument.class);
    }

    @Test
    void hostHeaderAllowsOnlyAHost() {
        assertThat(new HealthProbe.Http("/", "obras.example:8080").host()).isEqualTo("obras.example:8080");
        assertThatThrownBy(() -> new HealthProbe.Http("/", "a\r\nB: c")).isInstanceOf(InvalidArgument.class);
    }

    @Test
    void timesAreBounded() {
        assertThatThrownBy(() -> TCP.every(Duration.ofMillis(499))).hasMessageContaining("between 500 and 3600000");
        assertThatThrownBy(() -> TCP.every(Duration.ofMillis(3_600_001)))
                .hasMessageContaining("between 500 and 3600000");
        assertThatThrownBy(() -> TCP.every(Duration.ofSeconds(Long.MAX_VALUE))).isInstanceOf(InvalidArgument.class);
        assertThatThrownBy(() -> TCP.withTimeout(Duration.ofMillis(10_001)))
                .hasMessageContaining("between 10 and 10000");
        assertThatThrownBy(() -> TCP.withTimeout(Duration.ofMillis(9))).hasMessageContaining("between 10 and 10000");
        assertThatThrownBy(() -> TCP.every(Duration.ofHours(1)).withTimeout(Duration.ofMillis(60_001)))
                .hasMessageContaining("between 10 and 60000");
        assertThatThrownBy(() -> TCP.withTimes(0, 1)).hasMessageContaining("up");
        assertThatThrownBy(() -> TCP.withTimes(1, 101)).hasMessageContaining("down");
        assertThat(TCP.every(Duration.ofMillis(500)).timeout()).isEqualTo(Duration.ofMillis(500));
    }

    @Test
    void checkedPortMustBelongToTheInstance() {
        Instance instance =
                Instance.of(new ServiceName("s"), HostPort.parse("10.0.0.1:80")).withNamedPorts(Map.of("admin", 81));
        assertThat(instance.withCheck(TCP).checkedPort()).isEqualTo(80);
        assertThat(instance.withCheck(TCP.withPortName("admin")).checkedPort()).isEqualTo(81);
        assertThatThrownBy(() -> instance.withCheck(TCP.withPortName("other"))).hasMessageContaining("check.portName");
    }

    @Test
    void checksAreTheSameIfProbeAndTargetAreUnchanged() {
        Instance instance =
                Instance.of(new ServiceName("s"), HostPort.parse("10.0.0.1:80")).withCheck(TCP);
        assertThat(instance.withWeight(3).isCheckedAs(instance)).isTrue();
        assertThat(instance.withCheck(TCP.withTimes(1, 1)).isCheckedAs(instance))
                .isFalse();
        assertThat(Instance.of(new ServiceName("s"), HostPort.parse("10.0.0.2:80"))
                        .withCheck(TCP)
                        .isCheckedAs(instance))
                .isFalse();
    }
}
