// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.List;

/**
 * A page of one node's entries, ordered by their UTF-8 bytes.
 *
 * @param more whether more entries follow
 */
public record EntryList(ReplicaStatus node, List<String> entries, boolean more) {

    public EntryList {
        entries = List.copyOf(entries);
    }
}
