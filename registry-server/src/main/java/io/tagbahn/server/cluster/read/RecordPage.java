// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.CopyPage;
import io.tagbahn.server.protocol.RecordFilter;
import io.tagbahn.server.protocol.ReplicaStatus;
import io.tagbahn.server.protocol.ScanCursor;
import io.tagbahn.server.replication.BatchLimits;
import io.tagbahn.server.replication.ExpectedCopies;
import io.tagbahn.server.store.BucketScan;
import io.tagbahn.server.store.Buckets;
import io.tagbahn.server.store.InstanceHealth;
import io.tagbahn.server.store.InstanceSnapshot;
import io.tagbahn.server.store.Now;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Builds this node's page of a cluster-wide record listing: the records whose first home, among the nodes asked, it is.
 *
 * <p>The page ends when it is full or enough instances were scanned, because writes wait meanwhile. One record always
 * fits.
 */
public final class RecordPage {

    /** Maximum records per page, whatever the request's limit. */
    static final int RECORDS_MAX = 1_000;
    /** A page ends with the bucket in which this many instances have been scanned, included or not. */
    private static final int SCANNED_MAX = 5_000;

    private final String self;
    private final ClusterView view;
    private final Set<String> among;
    private final InstanceSelector selector;
    private final Optional<RecordFilter> filter;
    private final int limit;
    private final int bytesMax;
    private final List<Change> records = new ArrayList<>();
    private Optional<InstanceId> last = Optional.empty();
    private long bytes;
    private boolean full;

    /**
     * @param among all nodes that are being asked
     * @param bytesMax bytes of records in one message
     */
    public RecordPage(
            String self,
            ClusterView view,
            Set<String> among,
            InstanceSelector selector,
            Optional<RecordFilter> filter,
            int limit,
            int bytesMax) {
        this.self = self;
        this.view = view;
        this.among = among;
        this.selector = selector;
        this.filter = filter;
        this.limit = Math.max(1, Math.min(RECORDS_MAX, limit));
        this.bytesMax = bytesMax;
    }

    /** Neither the page nor its cursor names an instance outside the scan. */
    public CopyPage from(ScanCursor cursor, BucketScan scan, ReplicaStatus node, Now now) {
        last = cursor.after();
        int scanned = 0;
        for (int bucket = cursor.bucket(); bucket < Buckets.COUNT; bucket = scan.bucketAfter(bucket)) {
            if (scanned < SCANNED_MAX) {
                scan.visitRecords(bucket, last, this::isWanted, now, this::take);
            }
            if (full || scanned >= SCANNED_MAX) {
                return new CopyPage(node, records, Optional.of(new ScanCursor(bucket, last)));
            }
            last = Optional.empty();
            scanned += 1 + scan.size(bucket);
        }
        return new CopyPage(node, records, Optional.empty());
    }

    private boolean isWanted(Instance instance, List<String> entries, int[] hashes) {
        return (selector.service().isEmpty() || selector.service().get().equals(instance.serviceName()))
                && (filter.isEmpty() || filter.get().selects(instance, entries, hashes));
    }

    private boolean take(InstanceSnapshot stored) {
        full = records.size() >= limit;
        if (!full
                && InstanceHealth.of(stored).isSelectedBy(selector)
                && FirstHomes.isFirst(self, stored.id(), view, among)) {
            Change.RecordCopy record = ExpectedCopies.record(stored);
            long more = BatchLimits.bytesOf(record);
            full = !records.isEmpty() && bytes + more > bytesMax;
            if (!full) {
                bytes += more;
                records.add(record);
            }
        }
        if (!full) {
            last = Optional.of(stored.id());
        }
        return !full;
    }
}
