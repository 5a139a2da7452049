// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.protocol.ProbeOptions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ProbeInFlightTest {

    @ParameterizedTest
    @ValueSource(strings = {"shop_acme_1", "acme.example", "10.0.0.1", "[fd00::1]"})
    void redirectIsFollowedOnTheSameHostOnly(String host) {
        Instance instance = Instance.of(new ServiceName("acme"), HostPort.parse(host + ":8080"))
                .withCheck(HealthCheck.of(new HealthProbe.Http("/health", "")));
        ProbeInFlight probe = new ProbeInFlight(instance, instance.host(), ProbeOptions.NONE);

        assertThat(probe.redirectedTo("/ready").map(ProbeInFlight::authority)).contains(host + ":8080");
        assertThat(probe.redirectedTo("https://" + host + "/").map(ProbeInFlight::authority))
                .contains(host + ":443");
        assertThat(probe.redirectedTo("http://" + host + "@other_1/")).isEmpty();
        assertThat(probe.redirectedTo("mailto:" + host.replaceAll("\\W", ""))).isEmpty();
    }
}
