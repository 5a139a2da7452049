// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.server.node.RegistryCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** An application with Spring Boot Actuator gets the meters without any code. */
class MetricsTest {

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class CallsItself {
        /** Depends on the meter registry, which must not make the beans circular. */
        @Bean
        Caller shopCaller(RegistryClient client, MeterRegistry meters) {
            return Caller.of(client, CallTarget.named("shop"));
        }
    }

    @Test
    void clientAndCallerBeansAreBound(@TempDir Path folder) throws IOException {
        try (RegistryCluster cluster = RegistryCluster.start(folder, 1, Map.of());
                ConfigurableApplicationContext shop =
                        Shop.run(CallsItself.class, WebApplicationType.SERVLET, cluster.addresses(), "none")) {
            MeterRegistry meters = shop.getBean(MeterRegistry.class);

            await().ignoreExceptions().untilAsserted(() -> {
                assertThat(meters.get("tagbahn.client.registration.alive")
                                .tags("name", "tagbahnRegistryClient", "service", "shop")
                                .gauge()
                                .value())
                        .isEqualTo(1);
                assertThat(meters.get("tagbahn.caller.hosts")
                                .tags("name", "shopCaller", "state", "available")
                                .gauge()
                                .value())
                        .isEqualTo(1);
            });
        }
    }
}
