// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCaller.instance;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.thrift.RegisterQuery;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Prometheus targets from a degraded node. */
class ScrapeFaultsTest {

    @Test
    void degradedTargetsAreAnErrorSoThatPrometheusKeepsWhatItHas(@TempDir Path folder) {
        try (Node node = Node.start(NodeConfig.parse(Map.of(
                        "node.listen", "127.0.0.1:0", "node.data-dir", folder.toString(), "lease.min", "100ms")));
                TestingCaller caller = new TestingCaller(node.address())) {
            TestingWeb web = new TestingWeb(node.httpAddress().orElseThrow());
            // So many leases expire together that self-preservation starts.
            for (int i = 0; i < 25; i++) {
                caller.register(new RegisterQuery(instance("i" + i, "s", "10.0.0.1", 80 + i), List.of("t"))
                        .setLeaseMillis(100));
            }
            await().until(() -> web.get("/v1/instances").json().path("degraded").asBoolean());

            for (String path : List.of("/v1/sd", "/v1/sd?service=s", "/v1/sd?tag=t")) {
                assertThat(web.get(path).problem()).as(path).isEqualTo("not-ready");
            }
        }
    }
}
