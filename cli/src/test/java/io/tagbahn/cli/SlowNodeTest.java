// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.cli.command.RegistryOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class SlowNodeTest {

    @Test
    void conditionalChangeOfAServiceOutlastsTheReadTimeout(@TempDir Path folder) throws IOException {
        CompletableFuture<Void> requested = new CompletableFuture<>();
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        try (TestingShop shop = new TestingShop(folder, Map.of());
                TestingRelay relay = new TestingRelay()) {
            shop.succeed("register --persistent --name cards --id blue --address 10.0.0.1:80");
            String token = shop.token("read,operate");
            relay.start(shop.node().port(), request -> {
                requested.complete(null);
                resumed.join();
            });

            CompletableFuture<Outcome> drain = CompletableFuture.supplyAsync(
                    () -> run(relay, token, "set-status --service cards draining --if-safe --allow-incomplete"));
            await().until(requested::isDone);
            Outcome laterRead = run(relay, token, "discover cards");
            resumed.complete(null);

            assertThat(laterRead.err()).contains("raise --timeout");
            assertThat(drain.join().err()).contains("blue is draining");
            assertThat(drain.join().exitCode()).isZero();
        }
    }

    private static Outcome run(TestingRelay relay, String token, String command) {
        return new TestingRun()
                .withDefaultTimeouts()
                .with(RegistryOptions.VARIABLE, relay.address())
                .with("TAGBAHN_TOKEN", token)
                .run(command.split(" "));
    }
}
