// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.InstanceId;
import io.tagbahn.server.protocol.Change;

/**
 * The marker of a removed instance.
 *
 * @param generation copies up to this generation cannot restore the instance
 * @param ended true if the lease expired, false if the instance was deregistered
 * @param keptMillis the remaining lifetime; replicating this instead of restarting it keeps tombstones from living
 *     forever
 */
public record Tombstone(InstanceId id, long generation, boolean ended, long keptMillis) {

    /** Converts the tombstone to a change for another node. */
    public Change.Removal removal() {
        return new Change.Removal(id, generation, ended, keptMillis);
    }
}
