// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.replica;

import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.store.InstanceSnapshot;
import io.tagbahn.text.Plural;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the instances whose leases expired, in at most one line a second. Confined to the store's writer thread. */
final class ExpiryLog {

    private static final Logger log = LoggerFactory.getLogger(ExpiryLog.class);

    private static final long INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();
    private static final int NAMED_MAX = 5;

    private final List<String> named = new ArrayList<>();
    private int unreported;
    private long reportedNanos;

    ExpiryLog(long nowNanos) {
        this.reportedNanos = nowNanos - INTERVAL_NANOS;
    }

    /** Call on every tick, so that expiries that were held back are logged. */
    void add(List<InstanceSnapshot> expired, long nowNanos) {
        for (int i = 0; i < expired.size() && named.size() < NAMED_MAX; i++) {
            named.add(StoreKeys.describe(expired.get(i).id()));
        }
        unreported += expired.size();
        if (unreported > 0 && nowNanos - reportedNanos >= INTERVAL_NANOS) {
            log.info(
                    "{} expired without a heartbeat: {}{}",
                    Plural.of(unreported, "lease"),
                    String.join(", ", named),
                    unreported > named.size() ? " and " + (unreported - named.size()) + " more" : "");
            named.clear();
            unreported = 0;
            reportedNanos = nowNanos;
        }
    }
}
