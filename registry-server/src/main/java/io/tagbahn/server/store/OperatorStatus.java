// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.server.protocol.StatusOverride;
import java.util.OptionalLong;

/**
 * A status override as it is stored and persisted.
 *
 * @param status any status but {@link InstanceStatus#UP}, which clears an override
 * @param reason free text; empty if none was given
 * @param version orders the overrides of one instance; at least 1
 * @param goneSinceEpochMillis when the instance was last seen; absent while it is registered
 */
public record OperatorStatus(
        InstanceId id, InstanceStatus status, String reason, long version, OptionalLong goneSinceEpochMillis) {

    public OperatorStatus {
        if (status == InstanceStatus.UP) {
            throw new IllegalArgumentException("a status override cannot be UP: " + id);
        }
        if (version < 1) {
            throw new IllegalArgumentException("version must be at least 1, got " + version);
        }
    }

    StatusOverride toOverride() {
        return new StatusOverride(status, reason, version);
    }

    OperatorStatus seen() {
        return new OperatorStatus(id, status, reason, version, OptionalLong.empty());
    }

    OperatorStatus goneSince(long epochMillis) {
        return new OperatorStatus(id, status, reason, version, OptionalLong.of(epochMillis));
    }
}
