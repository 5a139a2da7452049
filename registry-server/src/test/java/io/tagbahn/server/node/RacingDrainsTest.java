// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Conditional changes of instances that reach different nodes of five at the same time. */
@Tag("extended")
final class RacingDrainsTest {

    private static TestingCluster cluster;
    private static List<TestingWeb> nodes;

    @BeforeAll
    static void start(@TempDir Path folder) {
        // On a busy machine, neither shed load nor a slow peer may decide a race.
        cluster = new TestingCluster(folder, 3, Map.of());
        cluster.startAndSettle("n1", "n2", "n3", "n4", "n5");
        nodes = cluster.ids().stream()
                .map(id -> new TestingWeb(cluster.node(id).httpAddress().orElseThrow()))
                .toList();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static void registerAndCall(String service, int instances) {
        for (int i = 0; i < instances; i++) {
            String path = "/v1/instances/" + service + "-" + i;
            String body =
                    "{'service':'%s','host':'10.0.0.1','port':%d,'leaseMillis':3600000}".formatted(service, i + 1);
            assertThat(nodes.get(0).put(path, body).status()).isEqualTo(200);
        }
        TestingCluster.eventually(() -> called(service) == instances);
    }

    private static long called(String service) {
        return nodes.get(0).get("/v1/services/" + service + "/instances").json().findValues("weight").stream()
                .filter(weight -> weight.asInt() > 0)
                .count();
    }

    /** Withdraws the first instances at once, with different nodes and kinds of change, and returns the statuses. */
    private static List<Integer> race(String service, int instances, int round) {
        List<CompletableFuture<HttpResponse<Void>>> responses = new ArrayList<>();
        for (int i = 0; i < instances; i++) {
            TestingWeb node = nodes.get((round + i) % nodes.size());
            String path = "/v1/instances/" + service + "-" + i;
            HttpRequest.Builder request = switch ((round + i) % 4) {
                case 0 -> node.request(path + "?ifSafe=true").DELETE();
                case 1 -> node.request(path + "/weight?ifSafe=true").PUT(TestingWeb.body("{'weight':0}"));
                default -> node.request(path + "/status?ifSafe=true").PUT(TestingWeb.body("{'status':'draining'}"));
            };
            responses.add(node.client()
                    .sendAsync(
                            request.header("content-type", "application/json").build(),
                            HttpResponse.BodyHandlers.discarding()));
        }
        return responses.stream().map(response -> response.join().statusCode()).toList();
    }

    private static void raceInRounds(String prefix, int rounds) {
        for (int round = 0; round < rounds; round++) {
            String service = prefix + round;
            registerAndCall(service, 2);
            assertThat(race(service, 2, round)).as(service).containsExactlyInAnyOrder(204, 409);
            TestingCluster.eventually(() -> called(service) == 1);
        }
    }

    @Test
    void oneOfTwoInstancesRemains() {
        raceInRounds("cards", 8);
    }

    @Test
    @Tag("slow")
    void oneInstanceRemainsInManyRounds() {
        raceInRounds("wallet", 200);
    }

    @Tag("slow")
    @Test
    void tenHostsOfTwentyAllSucceed() {
        registerAndCall("stock", 20);

        assertThat(race("stock", 10, 0)).containsOnly(204);
        TestingCluster.eventually(() -> called("stock") == 10);
    }

    @Test
    void neitherADryRunNorAWaiverWithoutTheConditionChangesAnything() {
        registerAndCall("mail", 1);
        TestingWeb node = nodes.get(1);

        assertThat(node.delete("/v1/instances/mail-0?dryRun").json().get("strandedCallers"))
                .hasSize(1);
        assertThat(node.delete("/v1/instances/mail-0?ifSafe").problem()).isEqualTo("unsafe-change");

        for (String invalid : List.of("allowIncomplete", "ifSafe&ignoreCaller=", "ifSafe&callersSinceMillis=-1")) {
            assertThat(node.delete("/v1/instances/mail-0?" + invalid).status())
                    .as(invalid)
                    .isEqualTo(400);
        }
        assertThat(node.delete("/v1/instances/unknown?ifSafe").status()).isEqualTo(404);
        assertThat(called("mail")).isEqualTo(1);
    }
}
