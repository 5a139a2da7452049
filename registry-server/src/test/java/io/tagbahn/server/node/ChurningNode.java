// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.thrift.Instance;
import io.tagbahn.thrift.RegisterQuery;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/**
 * A small-heap process whose node sees many short-lived services; half deregister and half expire. Prints its memory
 * use: {@code before BYTES} and {@code after BYTES ENTRIES}.
 */
final class ChurningNode {

    private static final int SERVICES = 100_000;

    /** Enough services to fill the log of lost services, which keeps the latest 4 MiB of departures for an hour. */
    private static final int WARM_UP = 12_000;

    /** The time over which the heap is sampled. */
    private static final Duration SAMPLING = Duration.ofSeconds(5);

    private ChurningNode() {}

    /** @param args the data directory */
    public static void main(String[] args) throws InterruptedException {
        PrintStream out = System.out;
        NodeConfig config = NodeConfig.parse(Map.of(
                "node.listen", "127.0.0.1:0",
                "node.data-dir", args[0],
                "lease.min", "200ms",
                "lease.default", "1s"));
        try (Node node = Node.start(config);
                TestingCaller caller = new TestingCaller(node.address()).retrying()) {
            churn(caller, 0, WARM_UP); // the warm-up also loads classes and allocates buffers
            out.println("before " + heapBytes(caller));
            churn(caller, WARM_UP, WARM_UP + SERVICES);
            out.println("after " + heapBytes(caller) + " "
                    + caller.allNames(100_000).size());
        }
    }

    private static void churn(TestingCaller caller, int from, int to) {
        for (int i = from; i < to; i++) {
            Instance instance = TestingCaller.instance("instance-" + i, "service-" + i, "10.0.0.1", 80);
            caller.register(new RegisterQuery(instance, List.of("http://example.org/tag/" + i)).setLeaseMillis(200));
            if (i % 2 == 0) {
                caller.deregister("instance-" + i, 0);
            }
        }
    }

    private static long heapBytes(TestingCaller caller) throws InterruptedException {
        while (caller.status().getTags() > 0) {
            Thread.onSpinWait();
        }
        caller.semanticDiscover("urn:any"); // the semantic index releases entries shortly afterwards, or on a query
        // The log of lost services is saved in the background, and its buffers are in use meanwhile.
        long least = Long.MAX_VALUE;
        long endNanos = System.nanoTime() + SAMPLING.toNanos();
        do {
            System.gc();
            least = Math.min(
                    least,
                    ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
            LockSupport.parkNanos(SAMPLING.toNanos() / 10);
        } while (endNanos - System.nanoTime() > 0);
        return least;
    }
}
