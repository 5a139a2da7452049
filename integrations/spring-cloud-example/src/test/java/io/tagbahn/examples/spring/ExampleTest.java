// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.examples.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.testing.RegistryCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExampleTest {

    /** The in-process node adds part of OpenTelemetry, which Spring Boot would mistake for the application's. */
    private static final String WITHOUT_TELEMETRY = "--spring.autoconfigure.exclude="
            + "org.springframework.boot.actuate.autoconfigure.logging.OpenTelemetryLoggingAutoConfiguration,"
            + "org.springframework.boot.actuate.autoconfigure.opentelemetry.OpenTelemetryAutoConfiguration";

    /** Any failed call ends the example. */
    @Test
    void theExampleRunsToItsEndAndLeavesNothingBehind(@TempDir Path folder) throws Exception {
        try (RegistryCluster cluster = RegistryCluster.start(folder, 1);
                RegistryClient registry = RegistryClient.connect(cluster.addresses())) {
            Example.main(new String[] {"--tagbahn.registries=" + cluster.addresses(), WITHOUT_TELEMETRY});

            assertThat(registry.allNames().names()).isEmpty();
        }
    }
}
