// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.server.node.RegistryCluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lookups from a script, on a node that has lost the only other one. */
@Tag("extended")
final class LoneSurvivorTest {

    @Test
    void emptyLookupDoesNotClaimThatNothingIsRegistered(@TempDir Path folder) {
        try (RegistryCluster cluster = RegistryCluster.start(folder, 2)) {
            cluster.awaitReady();
            List<String> lookups =
                    List.of("mail", "--tag mail", "--concept https://shop.example/ns#mail", "--all mail");
            assertThat(run(cluster, "register --once --ttl 1h --name cards --address 10.0.0.1:1")
                            .exitCode())
                    .isZero();
            assertThat(lookups)
                    .allSatisfy(lookup -> assertThat(
                                    run(cluster, "discover " + lookup).exitCode())
                            .isOne());

            cluster.kill(1);
            await().until(() -> run(cluster, "discover cards").err().contains("may be incomplete"));

            assertThat(run(cluster, "discover cards").exitCode()).isZero();
            assertThat(lookups)
                    .allSatisfy(lookup -> assertThat(run(cluster, "discover --timeout 3s " + lookup)
                                    .exitCode())
                            .as(lookup)
                            .isEqualTo(3));
        }
    }

    private static Outcome run(RegistryCluster cluster, String command) {
        return TestingRun.of((command + " --registry " + cluster.node(0).advertised()).split(" "));
    }
}
