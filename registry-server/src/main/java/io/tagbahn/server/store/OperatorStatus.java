// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import java.util.OptionalLong;

/**
 * A status override as it is persisted.
 *
 * @param status {@link InstanceStatus#UP} if the override was cleared
 * @param reason free text; empty if none was given
 * @param version orders the overrides of one instance; at least 1
 * @param goneSinceEpochMillis when the instance was last seen; absent while it is registered, and once cleared
 * @param author who set it; empty if that is unknown
 */
public record OperatorStatus(
        InstanceId id,
        InstanceStatus status,
        String reason,
        long version,
        OptionalLong goneSinceEpochMillis,
        String author) {

    public OperatorStatus {
        if (version < 1) {
            throw new IllegalArgumentException("version must be at least 1, got " + version);
        }
    }

    /** Creates an override of an unknown author. */
    public OperatorStatus(
            InstanceId id, InstanceStatus status, String reason, long version, OptionalLong goneSinceEpochMillis) {
        this(id, status, reason, version, goneSinceEpochMillis, "");
    }

    public OperatorStatus withAuthor(String newAuthor) {
        return new OperatorStatus(id, status, reason, version, goneSinceEpochMillis, newAuthor);
    }

    public boolean isCleared() {
        return status == InstanceStatus.UP;
    }
}
