// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.model.InstanceId;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.store.ImportedCopies;
import java.time.Duration;
import java.util.Set;

/**
 * Reads samples of the leases of {@link ImportedCopies} from all their homes, because this node may not have the leases, or
 * may have missed their heartbeats. An import that is in contact with its source is sampled about once per period of trust.
 */
public final class ImportSampler {

    private static final Duration INTERVAL = Duration.ofMillis(250);
    private static final int IMPORTS_PER_ROUND_MAX = 200;

    private ImportSampler() {}

    /** Takes samples until the node stops. */
    public static void start(ImportedCopies copies, ClusterContext context) {
        context.repeat(INTERVAL, INTERVAL, () -> {
            Set<InstanceId> sample = copies.sample(IMPORTS_PER_ROUND_MAX, context.nowNanos());
            if (!sample.isEmpty()) {
                RecordBatch.read(sample, context.view(), context.peers(), context.callDeadline())
                        .thenAccept(batch -> copies.sampled(batch.present(), context.nowNanos()));
            }
        });
    }
}
