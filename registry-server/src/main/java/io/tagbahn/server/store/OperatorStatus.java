// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.server.protocol.WeightOverride;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The overrides of an instance as they are persisted.
 *
 * @param status {@link InstanceStatus#UP} if the override was cleared
 * @param reason free text; empty if none was given
 * @param version orders the status overrides of one instance; 0 if only its weight was ever overridden
 * @param goneSinceEpochMillis when the instance was last seen; absent while it is registered, and once cleared
 * @param author who set it; empty if that is unknown
 * @param service the service for which the status was set; empty if that is unknown
 */
public record OperatorStatus(
        InstanceId id,
        InstanceStatus status,
        String reason,
        long version,
        OptionalLong goneSinceEpochMillis,
        String author,
        String service,
        WeightOverride weight) {

    public OperatorStatus {
        if (version < 1 && weight.version() == 0) {
            throw new IllegalArgumentException("version must be at least 1, got " + version);
        }
    }

    /** Creates an override of an unknown author. */
    public OperatorStatus(
            InstanceId id, InstanceStatus status, String reason, long version, OptionalLong goneSinceEpochMillis) {
        this(id, status, reason, version, goneSinceEpochMillis, "", "", WeightOverride.NONE);
    }

    public OperatorStatus withOrigin(String newAuthor, String newService) {
        return new OperatorStatus(id, status, reason, version, goneSinceEpochMillis, newAuthor, newService, weight);
    }

    /** Returns the status override alone, or empty if the status was never overridden. */
    public Optional<OperatorStatus> withoutWeight() {
        OptionalLong goneSince = isCleared() ? OptionalLong.empty() : goneSinceEpochMillis;
        return version == 0
                ? Optional.empty()
                : Optional.of(new OperatorStatus(
                        id, status, reason, version, goneSince, author, service, WeightOverride.NONE));
    }

    /** Returns true if the status is not overridden. */
    public boolean isCleared() {
        return status == InstanceStatus.UP;
    }
}
