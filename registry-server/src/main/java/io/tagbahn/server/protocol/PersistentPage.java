// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.InstanceId;
import java.util.List;
import java.util.Optional;

/**
 * A page of persistent registrations and their tombstones, ordered by bucket and instance id.
 *
 * @param more whether copies follow the last one
 */
public record PersistentPage(List<PersistentCopy> copies, boolean more) {

    public PersistentPage {
        copies = List.copyOf(copies);
    }

    /** Returns the id after which the next page starts, or empty on the last page. */
    public Optional<InstanceId> next() {
        return more && !copies.isEmpty()
                ? Optional.of(copies.get(copies.size() - 1).id())
                : Optional.empty();
    }
}
