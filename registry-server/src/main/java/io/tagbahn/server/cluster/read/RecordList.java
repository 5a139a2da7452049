// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.model.Degradable;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.ScanCursor;
import java.util.List;
import java.util.Optional;

/**
 * A page of the cluster's records, ordered by bucket and instance id.
 *
 * @param next the cursor of the next page; empty on the last
 */
public record RecordList(List<Change.RecordCopy> records, Optional<ScanCursor> next, DegradedReason degradedReason)
        implements Degradable {

    public RecordList {
        records = List.copyOf(records);
    }
}
