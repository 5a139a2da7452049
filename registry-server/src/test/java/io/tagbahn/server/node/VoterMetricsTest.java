// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
final class VoterMetricsTest {

    @Test
    void crashedNodeIsAbsentButOneThatHasLeftIsNot(@TempDir Path folder) {
        try (TestingCluster cluster = new TestingCluster(folder, 3, Map.of())) {
            cluster.start("n1", "n2", "n3");
            TestingWeb web = new TestingWeb(cluster.node("n1").httpAddress().orElseThrow());
            awaitVoters(web, 3, 0);

            cluster.leave("n3");
            awaitVoters(web, 2, 0);

            cluster.kill("n2");
            awaitVoters(web, 2, 1);
        }
    }

    private static void awaitVoters(TestingWeb web, double voters, double absent) {
        await().untilAsserted(() -> assertThat(
                        web.get("/metrics").response().body().lines().filter(line -> line.startsWith("tagbahn_voters")))
                .contains("tagbahn_voters " + voters, "tagbahn_voters_absent " + absent));
    }
}
