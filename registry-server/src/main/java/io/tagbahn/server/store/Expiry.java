// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.InstanceId;
import java.util.List;

/**
 * The result of one lease expiry pass.
 *
 * @param ended instances whose leases expired; they have been removed
 * @param ending instances whose leases have lapsed here, and which the other homes must be asked about
 * @param held the announcements of {@link HeldLeases} for the other nodes
 * @param more whether expired leases remain for the next pass
 */
public record Expiry(
        List<InstanceSnapshot> ended, List<InstanceSnapshot> ending, List<List<InstanceId>> held, boolean more) {

    public Expiry {
        ended = List.copyOf(ended);
        ending = List.copyOf(ending);
    }

    /** Returns the number of expired leases. */
    public int expired() {
        return ended.size();
    }
}
