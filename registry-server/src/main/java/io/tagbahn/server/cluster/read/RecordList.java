// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.ScanCursor;
import java.util.List;
import java.util.Optional;

/**
 * Records of registrations in the order of their buckets and ids.
 *
 * @param next where to read on; absent at the end
 * @param degraded whether some may be missing or past their end
 */
public record RecordList(List<Change.RecordCopy> records, Optional<ScanCursor> next, boolean degraded) {

    public RecordList {
        records = List.copyOf(records);
    }
}
