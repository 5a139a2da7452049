// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * The lease checkpoint and the record of callers that a release wrote survive an upgrade. Both expire, so the node's clock is set
 * to just after the recording, which only this package can do.
 */
final class ReleasedRestartTest {

    private static final Path FIXTURES = Path.of("../cli/src/test/resources/io/tagbahn/cli/released");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "d340ca40",
                "f9fd6a50",
                "74aad88b",
                "01d94ea4",
                "eee2616d",
                "5b9a6aef",
                "522d5a58",
                "57ce9823",
                "0d03402c"
            })
    void singleNodeKeepsItsLeasesAndCallers(String release, @TempDir Path folder) throws IOException {
        Path fixture = FIXTURES.resolve(release);
        JsonNode recorded = new ObjectMapper()
                .readTree(Files.readString(fixture.resolve("callers.json")).replace("days=2", "days=…"));
        try (Node node = restart(fixture, folder.resolve("data"))) {
            TestingWeb web = new TestingWeb(node.httpAddress().orElseThrow());
            await().until(() -> web.get("/health/ready").status() == 200);

            assertThat(rows(web.get("/v1/callers").json())).isNotEmpty().containsAll(rows(recorded));
            assertThat(web.get("/v1/callers").response().body()).doesNotContain("days=2");
            await().until(() -> !Files.readString(folder.resolve("data/callers"), StandardCharsets.ISO_8859_1)
                    .contains("days=2"));

            JsonNode products = web.get("/v1/query?all=Product").json();
            assertThat(products.findValuesAsString("id")).containsExactly("books-1");
            assertThat(products.findValuesAsString("weight")).containsExactly("7");
            assertThat(products.findValuesAsString("title")).containsExactly("Bücher");
            assertThat(products.findValuesAsString("degraded")).containsExactly("false");
            assertThat(web.get("/v1/services/cards/instances?ns=prod").json().findValuesAsString("id"))
                    .containsExactly("cards-1");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"01d94ea4", "eee2616d", "5b9a6aef", "522d5a58", "57ce9823", "0d03402c"})
    void reportedSelectionsStillProtectTheirProvider(String release, @TempDir Path folder) throws IOException {
        Path fixture = FIXTURES.resolve(release);
        try (Node node = restart(fixture, folder.resolve("data"))) {
            TestingWeb web = new TestingWeb(node.httpAddress().orElseThrow());
            await().until(() -> web.get("/health/ready").status() == 200);

            for (String id : List.of("acme", "acme-slow")) {
                JsonNode tags = web.get("/v1/instances/" + id).json().required("tags");
                assertThat(tags.valueStream().map(JsonNode::asString))
                        .containsExactlyInAnyOrderElementsOf(
                                Files.readAllLines(fixture.resolve("selections/" + id + ".tags")));
            }
            String dryRun = "?dryRun=true&allowIncomplete=true";
            assertThat(web.delete("/v1/instances/acme" + dryRun).json().findValuesAsString("caller"))
                    .contains("payments");
            assertThat(web.delete("/v1/instances/acme-slow" + dryRun).json().findValuesAsString("caller"))
                    .doesNotContain("payments");
        }
    }

    /** Since f9fd6a50, two recorded callers have lost their service. Only its waiver keeps one of them from being unmet. */
    private static List<List<JsonNode>> rows(JsonNode listing) {
        return listing.get("callers")
                .valueStream()
                .map(row -> Stream.of("caller", "query", "services", "unmet")
                        .map(row::required)
                        .toList())
                .toList();
    }

    private static Node restart(Path fixture, Path data) throws IOException {
        Path recorded = fixture.resolve("single-data");
        try (Stream<Path> files = Files.walk(recorded)) {
            for (Path file : files.toList()) {
                Files.copy(file, data.resolve(recorded.relativize(file)));
            }
        }
        Instant stopped = Instant.parse(
                Files.readString(fixture.resolve("single-stopped-at")).strip());
        InstantSource clock =
                InstantSource.offset(InstantSource.system(), Duration.between(Instant.now(), stopped.plusSeconds(5)));
        return TestNodes.start(data, Map.of("node.drain", "0s"), System::nanoTime, clock);
    }
}
