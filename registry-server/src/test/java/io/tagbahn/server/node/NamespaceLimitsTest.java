// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.AccessShop.succeed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.server.node.AccessShop.Client;
import io.tagbahn.server.node.AccessShop.Reply;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A preview namespace that runs into a limit or a heuristic of the node changes no result in production. */
@Tag("extended")
class NamespaceLimitsTest {

    @TempDir
    private Path folder;

    private final List<Runnable> closers = new ArrayList<>();
    private final Map<String, Client> clients = new HashMap<>();

    private void start(Map<String, String> settings, String... ids) {
        TestingCluster cluster = new TestingCluster(folder, 1, settings);
        closers.add(cluster::close);
        cluster.start(ids);
        TestingWeb web = new TestingWeb(cluster.node(ids[0]).httpAddress().orElseThrow());
        succeed(Reply.of(web.put("/v1/namespaces/preview", "{}")));
        succeed(Reply.of(web.put("/v1/namespaces/prod", "{}")));
        List.of("preview", "prod")
                .forEach(name -> clients.put(name, new Client(web, cluster.at(ids[0]), null, "", name)));
    }

    @AfterEach
    void stop() {
        closers.forEach(Runnable::run);
    }

    private Client in(String namespace) {
        return Objects.requireNonNull(clients.get(namespace));
    }

    private Reply register(String namespace, String id, int leaseMillis) {

        return in(namespace)
                .http(
                        "PUT",
                        "instances/" + id,
                        "{'service':'%s','host':'10.0.0.1','port':80,'leaseMillis':%d,'tags':['https://shop.example/ns#a']}"
                                .formatted(id, leaseMillis));
    }

    private Reply get(String namespace, String path) {
        return in(namespace).http("GET", path, "");
    }

    @Test
    void lapsedLeasesPauseExpiryAndMarkResultsOnlyInTheirNamespace() {
        lapseInPreview("a");
    }

    @Test
    @Tag("slow")
    void otherNodesReportAPauseOnlyForItsNamespace() {
        lapseInPreview("a", "b");
    }

    private void lapseInPreview(String... nodes) {
        start(Map.of("lease.self-preservation-min", "3", "lease.self-preservation-hold", "10"), nodes);
        succeed(register("prod", "alive", 600_000));
        IntStream.range(0, 12).forEach(i -> succeed(register("preview", "cards-" + i, 1_500)));
        await().until(() -> get("preview", "instances").text().contains("EXPIRY_PAUSED"));

        for (String path : List.of(
                "instances",
                "services",
                "summary",
                "services/alive/instances",
                "lookups?tag=alive",
                "watch?tag=alive",
                "query?all=alive",
                "matches?concept=https://shop.example/ns%23a")) {
            assertThat(succeed(get("prod", path)).text())
                    .as(path)
                    .contains("alive")
                    .doesNotContain("EXPIRY_PAUSED");
        }
        succeed(register("prod", "dead", 1_000));
        await().until(() -> get("prod", "instances/dead").status() == 404);
        assertThat(get("preview", "services/cards-11/instances").text()).contains("EXPIRY_PAUSED");
    }

    @Test
    void eachNamespaceHasItsOwnStatusOverrides() {
        start(Map.of("limits.operator-statuses", "1"), "a");
        for (String namespace : List.of("preview", "prod")) {
            succeed(register(namespace, "first", 600_000));
            succeed(register(namespace, "second", 600_000));
            succeed(setStatus(namespace, "first", "DRAINING"));
            assertThat(setStatus(namespace, "second", "DRAINING").text()).contains("limits.operator-statuses");
        }
        succeed(setStatus("prod", "first", "UP"));
        succeed(setStatus("prod", "second", "DRAINING"));
    }

    private Reply setStatus(String namespace, String id, String status) {
        return in(namespace).http("PUT", "instances/" + id + "/status", "{'status':'" + status + "'}");
    }

    @ParameterizedTest
    @CsvSource({"limits.instances, 20, 1", "limits.entries, 19, 1"})
    void namespaceThatFillsTheStoreLeavesAReserveToTheOthers(String limit, int fitting, int reserve) {
        start(Map.of(limit, "20"), "a");
        IntStream.range(0, fitting).forEach(i -> succeed(register("preview", "cards-" + i, 600_000)));
        assertThat(register("preview", "more", 600_000).text()).contains("limit of 20");

        IntStream.range(0, reserve).forEach(i -> succeed(register("prod", "cards-" + i, 600_000)));
        assertThat(register("prod", "more", 600_000).text()).contains("limit of 20");
    }

    @Test
    void namespaceThatUsesAllWatchesLeavesAReserveToTheOthers() {
        start(Map.of("watch.targets", "10"), "a");
        IntStream.range(0, 10).forEach(i -> succeed(get("preview", "watch?tag=cards-" + i)));

        assertThat(get("preview", "watch?tag=more").text()).contains("too many watches");
        succeed(get("prod", "watch?tag=cards"));
    }

    @Test
    void callersOfTheSameNameHaveAQuotaInEachNamespace() {
        start(Map.of("admission.mode", "enforce", "quota.calls-per-second", "1", "quota.burst", "20"), "a");
        await().until(() ->
                IntStream.range(0, 30).anyMatch(i -> get("preview", "services").status() == 429));

        IntStream.range(0, 5).forEach(i -> succeed(get("prod", "services")));
    }
}
