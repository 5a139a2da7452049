// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.List;
import java.util.Optional;

/**
 * A page of copies for another node.
 *
 * @param next the cursor after the last instance covered; empty on the last page
 * @param digests of the copies that the other node probably has
 * @param needsDigestPass whether instances may be left to {@link TransferScope.Pass#DIGESTS}
 */
public record CopyPage(
        ReplicaStatus node,
        List<Change> changes,
        Optional<ScanCursor> next,
        List<CopyDigest> digests,
        boolean needsDigestPass) {

    public CopyPage {
        changes = List.copyOf(changes);
        digests = List.copyOf(digests);
    }

    public CopyPage(ReplicaStatus node, List<Change> changes, Optional<ScanCursor> next) {
        this(node, changes, next, List.of(), false);
    }
}
