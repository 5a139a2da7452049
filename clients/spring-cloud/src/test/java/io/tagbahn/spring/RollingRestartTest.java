// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.testing.ChildProcess;
import io.tagbahn.testing.RegistryProcesses;
import io.tagbahn.testing.SteadyCalls;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.client.RestClient;

/**
 * Calls through the load balancer during a rolling restart of three nodes and three applications, each a separate
 * process.
 */
class RollingRestartTest {

    private static final Logger log = LoggerFactory.getLogger(RollingRestartTest.class);

    @Test
    void noCallFailsWhileAllNodesAndAllApplicationsAreRestarted(@TempDir Path folder) {
        List<ChildProcess> applications = new ArrayList<>();
        try (RegistryProcesses cluster = RegistryProcesses.start(folder, 3)) {
            for (int i = 0; i < 3; i++) {
                applications.add(ChildProcess.start(folder, "old-" + i, Shop.class, cluster.addresses(), "old-" + i));
            }
            ConfigurableApplicationContext consumer = Shop.consumer(cluster.addresses());
            RestClient client = consumer.getBean(RestClient.Builder.class).build();
            // The first call includes connection setup, so it is not measured.
            assertThat(client.get().uri("http://shop/who").retrieve().body(String.class))
                    .startsWith("old-");
            try (consumer;
                    SteadyCalls calls = new SteadyCalls(() -> Objects.requireNonNull(
                            client.get().uri("http://shop/who").retrieve().body(String.class)))) {
                for (int i = 0; i < 3; i++) {
                    cluster.restart(i);
                    String name = "new-" + i;
                    applications.add(ChildProcess.start(folder, name, Shop.class, cluster.addresses(), name));
                    await().until(() -> calls.answersByServer().containsKey(name));
                    applications.get(i).stop();
                }
                log.info("three nodes and three applications were restarted: {}", calls.summary());
                assertThat(calls.failures()).isEmpty();
                assertThat(calls.answersByServer()).hasSize(6);
            }
        } finally {
            applications.forEach(ChildProcess::close);
        }
    }
}
