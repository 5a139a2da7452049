// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.repair;

import io.tagbahn.server.protocol.ClockReading;
import io.tagbahn.server.store.HybridClock;
import io.tagbahn.server.store.Now;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures how far the wall clocks of other nodes are from this node's, and logs large differences. Thread-safe. */
public final class ClockSkew {

    private static final Duration WARN_ABOVE = Duration.ofSeconds(2);

    private static final Logger log = LoggerFactory.getLogger(ClockSkew.class);

    private final Map<String, Long> aheadMillis = new ConcurrentHashMap<>();

    /**
     * Records a node's clock. It was read at some time during the call, so only the difference that the round trip
     * cannot explain counts: a slow call never looks like skew.
     */
    void measure(String node, ClockReading reading, long sentNanos, Now received) {
        long roundTripMillis = TimeUnit.NANOSECONDS.toMillis(received.nanos() - sentNanos) + 1;
        long least = reading.wallMillis() - received.epochMillis();
        long ahead = least > 0 ? least : Math.min(0, least + roundTripMillis);
        Long before = aheadMillis.put(node, ahead);
        boolean warned = before != null && isLarge(before);
        if (isLarge(ahead) && !warned) {
            log.warn(
                    "clock skew: node {} is {} s {} this node; synchronize the clocks, because {}",
                    node,
                    Math.round(Math.abs(ahead) / 1e3),
                    ahead > 0 ? "ahead of" : "behind",
                    Math.abs(ahead) > HybridClock.LEAD_MAX.toMillis()
                            ? "writes may be ordered wrongly"
                            : "tokens and certificates expire by each node's own clock");
        } else if (warned && !isLarge(ahead)) {
            log.info("clock skew: node {} agrees with this node again", node);
        }
    }

    private static boolean isLarge(long millis) {
        return Math.abs(millis) > WARN_ABOVE.toMillis();
    }

    void keepOnly(Set<String> nodes) {
        aheadMillis.keySet().retainAll(nodes);
    }

    /** Returns the largest difference to a reachable node, in either direction. */
    public Duration largest() {
        return Duration.ofMillis(
                aheadMillis.values().stream().mapToLong(Math::abs).max().orElse(0));
    }
}
