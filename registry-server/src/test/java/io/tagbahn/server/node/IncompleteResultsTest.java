// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCaller.instance;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The HTTP API of a node that cannot get all the data. */
class IncompleteResultsTest {

    private static String nameOwnedBy(TestingCaller caller, String node) {
        return IntStream.range(0, 1_000)
                .mapToObj(i -> "s" + i)
                .filter(name -> caller.owners(name).equals(List.of(node)))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void partialResultIsMarkedAndAnEmptyOneIsAnErrorThatNamesTheCause(@TempDir Path folder) {
        try (TestingCluster cluster = new TestingCluster(folder, 1, Map.of())) {
            cluster.start("n1", "n2");
            TestingCaller caller = cluster.at("n1");
            TestingWeb web = new TestingWeb(cluster.node("n1").httpAddress().orElseThrow());
            String near = nameOwnedBy(caller, "n1");
            String far = nameOwnedBy(caller, "n2");
            caller.register(instance("i1", near, "10.0.0.1", 80));
            cluster.silence("n2");

            String both = "?tag=" + near + "&tag=" + far;
            assertThat(web.get("/v1/lookups" + both)
                            .json()
                            .path("degradedReason")
                            .asText())
                    .isEqualTo("INCOMPLETE");
            assertThat(web.get("/v1/sd" + both).problem()).isEqualTo("not-ready");
            TestingWeb.Answer unknown = web.get("/v1/services/" + far + "/instances");
            assertThat(unknown.problem()).isEqualTo("not-ready");
            assertThat(unknown.response().body()).contains("did not respond");
        }
    }
}
