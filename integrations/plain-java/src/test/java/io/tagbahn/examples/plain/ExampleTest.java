// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.examples.plain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.testing.RegistryCluster;
import io.tagbahn.testing.SteadyCalls;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExampleTest {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @Test
    void theExampleRunsToItsEndAndLeavesNothingBehind(@TempDir Path folder) {
        try (RegistryCluster cluster = RegistryCluster.start(folder, 1)) {
            Example.run(cluster.addresses());
            try (RegistryClient registry = RegistryClient.connect(cluster.addresses())) {
                assertThat(registry.allNames().names()).isEmpty();
            }
        }
    }

    @Test
    void noCallFailsWhileTheServiceIsReplaced(@TempDir Path folder) {
        Duration drain = Duration.ofMillis(500);
        try (RegistryCluster cluster = RegistryCluster.start(folder, 1);
                RegistryClient registry = RegistryClient.connect(cluster.addresses())) {
            BookShop old = BookShop.open(registry, "old", drain);
            try (Reader reader = new Reader(registry, CallTarget.named("bookshop"))) {
                // The first call may time out while classes load.
                await().atMost(PATIENCE).ignoreExceptions().until(() -> reader.read("x"), "old sells x"::equals);
                try (SteadyCalls calls = new SteadyCalls(() -> reader.read("x"));
                        BookShop next = BookShop.open(registry, "next", drain)) {
                    await().atMost(PATIENCE).until(() -> calls.answersByServer().containsKey("next sells x"));
                    old.close();
                    assertThat(next).isNotNull();
                    assertThat(calls.failures()).isEmpty();
                    assertThat(calls.answersByServer()).containsKeys("old sells x", "next sells x");
                }
            }
        }
    }
}
