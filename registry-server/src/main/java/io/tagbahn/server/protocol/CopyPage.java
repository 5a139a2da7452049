// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.List;
import java.util.Optional;

/**
 * A page of copies for another node.
 *
 * @param next the cursor after the last instance covered; empty on the last page
 */
public record CopyPage(ReplicaStatus node, List<Change> changes, Optional<ScanCursor> next) {

    public CopyPage {
        changes = List.copyOf(changes);
    }
}
