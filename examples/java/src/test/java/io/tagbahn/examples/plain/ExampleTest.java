// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.examples.plain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.junit.TagbahnExtension;
import io.tagbahn.testing.SteadyCalls;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ExampleTest {

    @RegisterExtension
    final TagbahnExtension tagbahn = new TagbahnExtension();

    @Test
    void theExampleRunsToItsEndAndLeavesNothingBehind() {
        Example.run(tagbahn.address());

        assertThat(tagbahn.client().allNames().names()).isEmpty();
    }

    @Test
    void noCallFailsWhileTheServiceIsReplaced(RegistryClient registry) {
        Duration drain = Duration.ofMillis(500);
        BookShop old = BookShop.open(registry, "old", drain);
        try (Reader reader = new Reader(registry, CallTarget.named("bookshop"))) {
            // The first call may time out while classes load.
            await().ignoreExceptions().until(() -> reader.read("x"), "old sells x"::equals);
            try (SteadyCalls calls = new SteadyCalls(() -> reader.read("x"));
                    BookShop next = BookShop.open(registry, "next", drain)) {
                await().until(() -> calls.answersByServer().containsKey("next sells x"));
                old.close();
                assertThat(next).isNotNull();
                assertThat(calls.failures()).isEmpty();
                assertThat(calls.answersByServer()).containsKeys("old sells x", "next sells x");
            }
        }
    }
}
