// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import java.util.List;

/**
 * A change to the entries under which an instance is posted, computed once for both the limit checks and the write.
 *
 * @param before the current entries
 * @param added entries to add
 * @param removed entries to remove
 */
record PostingDiff(List<String> before, List<String> after, List<String> added, List<String> removed) {

    /** Both lists must be sorted and distinct. */
    static PostingDiff of(List<String> before, List<String> after) {
        // Fast path: an identical re-registration is common and needs only one pass.
        if (before.equals(after)) {
            return new PostingDiff(before, after, List.of(), List.of());
        }
        return new PostingDiff(before, after, EntrySets.minus(after, before), EntrySets.minus(before, after));
    }

    boolean isEmpty() {
        return added.isEmpty() && removed.isEmpty();
    }
}
