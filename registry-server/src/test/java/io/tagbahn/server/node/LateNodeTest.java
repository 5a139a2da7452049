// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCaller.instance;
import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.awaitility.Awaitility.await;

import io.tagbahn.server.store.Lateness;
import io.tagbahn.thrift.RegisterQuery;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node's lateness reaches the other nodes over the member port. */
@Tag("extended")
class LateNodeTest {

    @Test
    void anotherNodeHoldsItsLapsedLeases(@TempDir Path folder) {
        try (TestingCluster cluster = new TestingCluster(folder, 1, Map.of("lease.self-preservation-min", "1000000"))) {
            cluster.start("n1", "n2");
            Lateness lateness = cluster.node("n1").cluster().context().local().lateness();
            TestingWeb other = new TestingWeb(cluster.node("n2").httpAddress().orElseThrow());
            AtomicInteger instances = new AtomicInteger();

            await().atMost(PATIENCE).until(() -> {
                lateness.waited(2 * PATIENCE.toNanos(), System.nanoTime());
                var silent = instance("cards-" + instances.incrementAndGet(), "cards", "10.0.0.1", 80);
                cluster.at("n2").register(new RegisterQuery(silent, List.of()).setLeaseMillis(1_000));
                return other.get("/metrics").response().body().contains("\ntagbahn_leases_held 1");
            });
        }
    }
}
