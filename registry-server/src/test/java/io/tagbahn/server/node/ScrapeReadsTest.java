// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.listing.RegistrationReader;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.OperatorOverride;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A scrape reads records only until it knows that a query finds an instance. */
@Tag("extended")
final class ScrapeReadsTest {
    private static final int WORKERS = 2 * RegistrationReader.PAGE_MAX + 500;

    @Test
    void aScrapeStopsReadingAServiceThatIsUpAndStillFindsAnUnmetCaller(@TempDir Path folder) {
        try (TestingCluster cluster = new TestingCluster(folder, 3, Map.of("lease.default", "1h"))) {
            cluster.startAndSettle("n1");
            Cluster node = cluster.node("n1").cluster();
            TestingWeb web = new TestingWeb(cluster.node("n1").httpAddress().orElseThrow());
            addWorkers(node);
            web.put("/v1/instances/mail-0", "{'service':'mail','host':'10.0.0.2','port':25}");
            ask(web, "worker");
            ask(web, "mail");
            web.put("/v1/instances/mail-0/status", "{'status':'draining'}");
            // A node examines a question's results only once a second.
            TestingCluster.eventually(() -> {
                ask(web, "mail");
                return !web.get("/v1/callers?unmet=true").json().get("callers").isEmpty();
            });
            long before = node.stats().recordsListed();

            String series = web.get("/metrics/services").response().body();

            assertThat(node.stats().recordsListed() - before).isBetween(1L, RegistrationReader.PAGE_MAX + 1L);
            assertThat(series.lines().filter(line -> line.startsWith("tagbahn_service_unmet_callers")))
                    .containsExactly("tagbahn_service_unmet_callers{namespace=\"default\",service=\"mail\"} 1");
            assertThat(series).contains("service=\"worker\",status=\"up\"} " + WORKERS);
        }
    }

    private static void ask(TestingWeb web, String service) {
        web.send(web.request("/v1/services/" + service + "/instances").header("tagbahn-caller", "checkout"));
    }

    private static void addWorkers(Cluster node) {
        int leaseMillis = (int) Duration.ofHours(1).toMillis();
        List<Change> records = IntStream.rangeClosed(1, WORKERS)
                .mapToObj(port -> Instance.of(new ServiceName("worker"), HostPort.parse("10.0.0.1:" + port)))
                .<Change>map(instance -> new Change.RecordCopy(
                        instance, List.of("worker"), 1, leaseMillis, leaseMillis, OperatorOverride.NONE, 0))
                .toList();
        node.self()
                .apply(records, System.nanoTime() + Duration.ofMinutes(1).toNanos())
                .toCompletableFuture()
                .join();
    }
}
