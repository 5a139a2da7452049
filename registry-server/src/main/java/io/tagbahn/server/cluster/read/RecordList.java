// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.ScanCursor;
import java.util.List;
import java.util.Optional;

/**
 * A page of the cluster's records, ordered by bucket and instance id.
 *
 * @param next the cursor of the next page; empty on the last
 * @param degraded whether some records may be missing or expired
 */
public record RecordList(List<Change.RecordCopy> records, Optional<ScanCursor> next, boolean degraded) {

    public RecordList {
        records = List.copyOf(records);
    }
}
