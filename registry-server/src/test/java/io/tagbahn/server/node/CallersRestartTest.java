// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The listing of callers after nodes restart, crash or lose their disks. */
final class CallersRestartTest extends CallerListingFixture {

    @Tag("slow")
    @Test
    void everyNodeListsAllCallersAfterARollingRestartAndAReplacement() {
        shop();
        start("b", "a");
        start("c", "a");
        List.of("a", "b", "c").forEach(id -> ok(ask(web(id), "at-" + id, "services/cards/instances")));
        long knownSinceMillis = callers(web("c"), "").get("knownSinceMillis").asLong();

        nodes.leave("a");
        assertListsAll("b", knownSinceMillis);
        start("a", "b");
        nodes.leave("b");
        start("b", "a");
        nodes.leave("c");
        start("d", "a");

        List.of("a", "b", "d").forEach(id -> assertListsAll(id, knownSinceMillis));
    }

    private void assertListsAll(String id, long knownSinceMillis) {
        await().untilAsserted(() -> assertThat(incomplete(web(id), "")).isEqualTo("[]"));
        assertThat(rows(web(id), "service=cards")).containsExactly("at-a: cards", "at-b: cards", "at-c: cards");
        assertThat(callers(web(id), "").get("knownSinceMillis").asLong()).isEqualTo(knownSinceMillis);
    }

    @Tag("slow")
    @Test
    void aPartThatIsLostWithItsDiskIsReportedForTheTimeBeforeTheLoss() throws IOException {
        TestingWeb web = shop();
        start("b", "a");
        ok(ask(start("c", "a"), "only-at-c", "services/cards/instances"));
        assertThat(rows(web, "")).containsExactly("only-at-c: cards");

        nodes.kill("c");
        await().untilAsserted(() -> assertThat(incomplete(web, "")).contains("node c"));
        Files.move(folder.resolve("c"), folder.resolve("broken-disk"));
        start("c", "a");

        for (String id : List.of("a", "b", "c")) {
            assertThat(rows(web(id), "")).isEmpty();
            assertThat(incomplete(web(id), "")).contains("The lookups that node c served before");
            await().until(() -> incomplete(web(id), "sinceMillis=" + System.currentTimeMillis())
                    .equals("[]"));
        }
    }

    @Tag("slow")
    @Test
    void aCrashOrADamagedFileIsReportedAndWhatWasSavedStays() throws IOException {
        ask(shop(), "checkout", "services/cards/instances");
        Path file = folder.resolve("a").resolve("callers");
        await().until(() -> Files.exists(file)
                && Files.readString(file, StandardCharsets.ISO_8859_1).contains("checkout"));
        nodes.kill("a");
        assertThat(incomplete(start("a"), "")).contains("Node a crashed");
        assertThat(rows(web("a"), "")).containsExactly("checkout: cards");

        nodes.leave("a");
        byte[] whole = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(whole, whole.length - 1));
        assertThat(incomplete(start("a"), "")).contains("has lost its record");
        assertThat(rows(web("a"), "")).containsExactly("checkout: cards");

        nodes.leave("a");
        Files.delete(file);
        assertThat(incomplete(start("a"), "")).contains("because it has lost its record");
    }
}
