// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.thrift.WatchQuery;
import io.tagbahn.thrift.WatchTarget;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Holds the bytes that a node allocates for its most frequent requests. Each limit is about 1.4 times the measured cost, which
 * leaves room for other JDKs. Raise one only for a cost that you have decided to accept.
 */
@Tag("extended")
class AllocationTest {

    private static final int REQUESTS = 300;

    private final com.sun.management.ThreadMXBean threads =
            (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
    private final Set<Thread> earlier = Thread.getAllStackTraces().keySet();
    private TestingCluster cluster;
    private TestingCaller caller;

    @BeforeEach
    void start(@TempDir Path folder) {
        cluster = new TestingCluster(folder, 1, Map.of("lease.default", "1h"));
        cluster.start("a");
        caller = cluster.at("a");
        caller.putOntology("urn:x", "<urn:x:card> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <urn:x:payment> .");
        for (int port = 1; port <= 3; port++) {
            register(port);
        }
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void register(int port) {
        caller.register(TestingCaller.instance("cards-" + port, "cards", "10.0.0.1", port), "urn:x:card", "eu");
    }

    @Test
    void thriftLookup() {
        assertThat(bytesOf(() -> assertThat(caller.discover("cards")).hasSize(3)))
                .isBetween(1L, 3_000L);
    }

    @Test
    void lookupByConcept() {
        assertThat(bytesOf(() -> assertThat(
                                caller.semanticDiscover("urn:x:payment").getMatches())
                        .hasSize(1)))
                .isBetween(1L, 15_500L);
    }

    @Test
    void registration() {
        assertThat(bytesOf(() -> register(1))).isBetween(1L, 8_500L);
    }

    @Test
    void pollWithoutAChange() {
        WatchQuery poll = new WatchQuery(WatchTarget.serviceTags(List.of("cards")));
        poll.setToken(caller.watch(poll).getToken()).setWaitMillis(1);

        assertThat(bytesOf(() -> caller.watch(poll))).isBetween(1L, 9_500L);
    }

    /** Returns the tenth percentile of single requests, because on a busy machine the node's periodic work adds to most of them. */
    private long bytesOf(Runnable request) {
        request.run();
        long[] ids = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !earlier.contains(thread) && !thread.getName().contains("testing-caller"))
                .mapToLong(Thread::threadId)
                .toArray();
        long[] costs = new long[REQUESTS];
        long before = allocated(ids);
        for (int i = 0; i < REQUESTS; i++) {
            request.run();
            long after = allocated(ids);
            costs[i] = after - before;
            before = after;
        }
        Arrays.sort(costs);
        return costs[REQUESTS / 10];
    }

    private long allocated(long[] ids) {
        return Arrays.stream(threads.getThreadAllocatedBytes(ids)).sum();
    }
}
