// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.examples.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.testing.RegistryCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExampleTest {

    /** Any failed call ends the example. */
    @Test
    void theExampleRunsToItsEndAndLeavesNothingBehind(@TempDir Path folder) throws Exception {
        try (RegistryCluster cluster = RegistryCluster.start(folder, 1);
                RegistryClient registry = RegistryClient.connect(cluster.addresses())) {
            Example.main(new String[] {cluster.addresses()});

            assertThat(registry.allNames().names()).isEmpty();
        }
    }
}
