// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import io.tagbahn.client.RegistryClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The author and time of a change stay with the data, and not only in one node's audit log. */
@Tag("extended")
final class WhoChangedWhatTest {

    @TempDir
    private Path folder;

    private TestingShop shop;
    private String author;

    @BeforeEach
    void start() {
        shop = new TestingShop(folder, Map.of("cluster.plain", "true"));
        author = "token " + shop.root().split("_", -1)[1];
    }

    @AfterEach
    void stop() {
        shop.close();
    }

    private JsonObject json(TestingNode node, String command) {
        return TestingShop.run(node, shop.root(), command + " --json").json().getAsJsonObject();
    }

    private TestingNode join() {
        return TestingNode.start(
                folder.resolve("second"),
                Map.of(
                        "access.mode",
                        "tokens",
                        "cluster.plain",
                        "true",
                        "cluster.seeds",
                        shop.node().address()));
    }

    private static void assertIsRecent(long millis) {
        assertThat(Instant.ofEpochMilli(millis)).isCloseTo(Instant.now(), within(Duration.ofHours(1)));
    }

    @Tag("slow")
    @Test
    void anOverrideKeepsItsAuthorThroughARestartAndOnOtherNodes() {
        shop.succeed("namespace create prod");
        shop.succeed("register --persistent -n prod --name cards --id cards-1 --address 127.0.0.1:9001");
        shop.succeed("set-status -n prod cards-1 draining --reason", "kernel update");
        JsonObject override = json(shop.node(), "describe -n prod cards-1").getAsJsonObject("statusOverride");

        assertThat(override.get("changedBy").getAsString()).contains(author);
        assertThat(override.get("reason").getAsString()).isEqualTo("kernel update");
        assertIsRecent(override.get("changedAtMillis").getAsLong());
        assertThat(shop.succeed("describe -n prod cards-1").out())
                .containsPattern("Override: +draining since \\S+Z, set by .*" + author + ".*: kernel update");

        shop.restart();
        assertThat(json(shop.node(), "describe -n prod cards-1").get("statusOverride"))
                .isEqualTo(override);

        try (TestingNode second = join()) {
            await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(
                                    json(second, "describe -n prod cards-1").get("statusOverride"))
                            .isEqualTo(override));
            await().until(() -> TestingShop.run(second, shop.root(), "set-status -n prod cards-1 out-of-service")
                            .exitCode()
                    == 0);
            assertThat(shop.succeed("describe -n prod cards-1").out())
                    .containsPattern("Override: +out-of-service since .*" + author);
        }
    }

    @Test
    void anOntologyKeepsItsAuthorThroughARestartAndOnOtherNodes() throws IOException {
        shop.put("shop", "payment: {services: [cards]}\n");
        JsonObject info = json(shop.node(), "ontology get shop").getAsJsonObject("info");

        assertThat(info.get("changedBy").getAsString()).contains(author);
        assertIsRecent(info.get("changedAtMillis").getAsLong());
        assertThat(shop.succeed("ontology list").out()).contains(author);

        shop.restart();
        try (TestingNode second = join()) {
            await().ignoreExceptions()
                    .untilAsserted(
                            () -> assertThat(json(second, "ontology get shop").get("info"))
                                    .isEqualTo(info));
        }
    }

    @Test
    void theAuditLogHasTheVersionAndTheImpactOfAnUpload() throws IOException {
        shop.put("shop", "payment: {services: [cards]}\n");
        shop.succeed("register --persistent --name cards --id cards-1 --address 127.0.0.1:9001");
        try (RegistryClient caller = shop.client(shop.root(), Duration.ofMinutes(1))) {
            caller.semanticDiscover("payment");
        }
        shop.put("shop", "payment: {}\n");
        long version = json(shop.node(), "ontology get shop")
                .getAsJsonObject("info")
                .get("version")
                .getAsLong();

        await().untilAsserted(() -> assertThat(Files.readAllLines(folder.resolve("node/audit.log")))
                .anySatisfy(line -> assertThat(line)
                        .contains("\"version\":\"" + version + "\"", "\"impact\":\"2 breaking, 0 safe", "cards")));
    }

    @Test
    void aNodeStartsWithoutItsAuthors() throws IOException {
        shop.succeed("register --persistent --name cards --id cards-1 --address 127.0.0.1:9001");
        shop.succeed("set-status cards-1 draining");
        Files.writeString(folder.resolve("node/authors-of-overrides"), "damaged");

        shop.restart();

        assertThat(shop.succeed("describe cards-1").out()).containsPattern("Override: +draining since \\S+Z\n");
    }

    @Test
    void aFailingCheckSaysSinceWhen() throws IOException {
        try (Socket closed = new Socket()) {
            closed.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            shop.succeed("register --persistent --name wallet --id wallet-1 --check tcp --check-interval 500ms"
                    + " --check-down 1 --address 127.0.0.1:" + closed.getLocalPort());

            await().until(() ->
                    json(shop.node(), "describe wallet-1").get("failing").getAsBoolean());

            assertIsRecent(json(shop.node(), "describe wallet-1")
                    .get("failingSinceMillis")
                    .getAsLong());
        }
    }
}
