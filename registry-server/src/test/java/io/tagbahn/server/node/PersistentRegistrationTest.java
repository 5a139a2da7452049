// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.testsupport.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Persistent registrations over HTTP, on real nodes with real disks. */
class PersistentRegistrationTest {

    private static final String DB = "{'service': 'db', 'host': '127.0.0.1', 'port': 5432, 'persistent': true";

    @TempDir
    private Path folder;

    private static TestingWeb web(TestingCluster cluster, String id) {
        return new TestingWeb(cluster.node(id).httpAddress().orElseThrow());
    }

    private static String health(TestingWeb web) {
        return web.get("/v1/instances/checked").json().path("status").asString();
    }

    @Test
    void registrationsAndDeletionsSurviveARestartOfAllNodes() throws IOException {
        int closedPort = FreePorts.next();
        String checked = DB.replace("5432", String.valueOf(closedPort))
                + ", 'check': {'kind': 'TCP', 'intervalMillis': 500, 'down': 1}";
        try (TestingCluster cluster = new TestingCluster(folder, 2, Map.of())) {
            cluster.start("a", "b", "c");
            TestingWeb web = web(cluster, "a");
            assertThat(web.put("/v1/instances/kept", DB + "}").json().toString())
                    .contains("\"leaseMillis\":0", "\"persistent\":true", "\"copiesWanted\":3");
            web.put("/v1/instances/deleted", DB + "}");
            web.put("/v1/instances/checked", checked + "}");
            eventually(() -> health(web).equals("OUT_OF_SERVICE"));
            web.put("/v1/instances/checked", checked + ", 'tags': ['prod']}");
            assertThat(health(web)).as("the verdict survives registering again").isEqualTo("OUT_OF_SERVICE");

            assertThat(web.put("/v1/instances/kept", DB + ", 'leaseMillis': 1000}")
                            .status())
                    .isEqualTo(400);
            assertThat(web.put("/v1/instances/kept", DB + ", 'generation': 1}").status())
                    .isEqualTo(409);
            assertThat(web.put("/v1/instances/kept", DB.replace("true", "false") + ", 'mode': 'ADD', 'tags': ['x']}")
                            .json()
                            .toString())
                    .contains("is persistent");
            String huge = IntStream.range(0, 140)
                    .mapToObj(i -> "'urn:" + i + "x".repeat(8_000) + "'")
                    .collect(Collectors.joining(","));
            assertThat(web.put("/v1/instances/kept", DB + ", 'tags': [" + huge + "]}")
                            .json()
                            .toString())
                    .contains("at most 1048576 bytes");

            cluster.kill("c");
            eventually(() -> web.delete("/v1/instances/deleted").status() < 300);
            cluster.kill("a");
            cluster.kill("b");
            cluster.start("c", "b", "a");

            TestingWeb stale = web(cluster, "c");
            eventually(() -> stale.get("/v1/instances/deleted").status() == 404);
            assertThat(stale.get("/v1/instances/kept").json().path("persistent").asBoolean())
                    .isTrue();
            eventually(() -> health(stale).equals("OUT_OF_SERVICE"));
        }
    }
}
