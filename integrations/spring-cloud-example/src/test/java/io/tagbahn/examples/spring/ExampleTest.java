// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.examples.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.testing.RegistryCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExampleTest {

    /** A call that fails ends it. */
    @Test
    void theExampleRunsToItsEndAndLeavesNothingBehind(@TempDir Path folder) throws Exception {
        try (RegistryCluster cluster = RegistryCluster.start(folder, 1);
                RegistryClient registry = RegistryClient.connect(cluster.addresses())) {
            Example.main(new String[] {"--tagbahn.registries=" + cluster.addresses()});

            assertThat(registry.allNames().names()).isEmpty();
        }
    }
}
