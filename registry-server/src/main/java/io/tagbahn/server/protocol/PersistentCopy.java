// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.InstanceId;
import java.util.Optional;

/**
 * The newest known state of a persistent registration: its record, or a tombstone.
 *
 * @param generation of the record; a tombstone removes this generation and all older ones
 * @param record empty for a tombstone
 * @param deletedDay of a tombstone, in days since the epoch; 0 for a record
 */
public record PersistentCopy(InstanceId id, long generation, Optional<Change.RecordCopy> record, int deletedDay) {

    public static PersistentCopy of(Change.RecordCopy record) {
        return new PersistentCopy(record.id(), record.generation(), Optional.of(record), 0);
    }

    public static PersistentCopy tombstone(InstanceId id, long generation, int deletedDay) {
        return new PersistentCopy(id, generation, Optional.empty(), deletedDay);
    }

    public boolean isLive() {
        return record.isPresent();
    }
}
