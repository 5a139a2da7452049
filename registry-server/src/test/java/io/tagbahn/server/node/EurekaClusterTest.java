// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Eureka's clients move between nodes, and meet nodes that have just restarted. */
final class EurekaClusterTest {

    private final Path folder;
    private final TestingCluster cluster;

    EurekaClusterTest(@TempDir Path folder) {
        this.folder = folder;
        cluster = new TestingCluster(folder, 2, Map.of("compat.eureka", "true", "compat.eureka-warm-up", "1h"));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private TestingEureka at(String id) {
        return TestingEureka.of(cluster.node(id));
    }

    @Test
    void anyNodeServesAClientAndARestartedOneNeverAShortList() {
        cluster.startAndSettle("a", "b", "c");
        for (String id : cluster.ids()) {
            TestingCluster.eventually(() -> at(id).status("GET", "apps") == 200);
        }
        at("a").register("WEB", "1", ",'lastDirtyTimestamp':1");
        at("b").register("WEB", "2", "");
        at("c").register("WEB", "1", ",'lastDirtyTimestamp':2");
        assertThat(cluster.ids()).allMatch(id -> at(id).status("PUT", "apps/WEB/1?lastDirtyTimestamp=2") == 200);

        cluster.leave("c");
        assertThat(at("a").status("DELETE", "apps/WEB/2")).isEqualTo(200);
        at("b").register("WEB", "3", "");
        assertThat(at("b").values("apps/delta", "actionType")).contains("DELETED");
        cluster.begin("c");

        TestingEureka restarted = at("c");
        TestingWeb.Answer first = await().until(() -> restarted.send("GET", "apps", ""), each -> each.status() != 503);
        assertThat(first.json().findValuesAsString("instanceId")).containsExactly("1", "3");
        TestingWeb.Answer delta = restarted.send("GET", "apps/delta", "");
        assertThat(delta.status() + delta.response().body()).isEqualTo("403");
    }

    @Test
    void aRegistryThatKeptItsLeasesListsThemAtOnce() {
        cluster.start("a");
        at("a").register("WEB", "1", "");
        cluster.leave("a");
        cluster.start("a");

        assertThat(at("a").status("PUT", "apps/WEB/1")).isEqualTo(200);
        TestingCluster.eventually(() -> at("a").status("GET", "apps") == 200);
        assertThat(at("a").values("apps", "instanceId")).containsExactly("1");
    }

    @Test
    void aRegistryThatLostItsLeasesAcceptsWritesAndWithholdsListings() throws IOException {
        cluster.start("a");
        at("a").register("WEB", "1", "");
        assertThat(at("a").status("PUT", "apps/WEB/1/status?value=OUT_OF_SERVICE"))
                .isEqualTo(200);
        cluster.leave("a");
        Files.delete(folder.resolve("a/lease-checkpoint"));
        cluster.start("a");

        assertThat(at("a").status("PUT", "apps/WEB/1")).isEqualTo(404);
        at("a").register("WEB", "1", "");
        assertThat(at("a").values("apps/WEB/1", "status"))
                .as("the override outlasts a lost lease")
                .containsExactly("OUT_OF_SERVICE");
        assertThat(List.of("apps", "apps/delta", "vips/web")).allMatch(path -> at("a").status("GET", path) == 503);
    }
}
