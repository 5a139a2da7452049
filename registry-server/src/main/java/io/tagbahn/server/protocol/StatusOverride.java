// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.InstanceStatus;

/**
 * An operator's versioned override of an instance's status.
 *
 * @param status {@link InstanceStatus#UP} clears an earlier override
 * @param version the higher one wins, whatever the order of delivery; 0 if none was ever set
 */
public record StatusOverride(InstanceStatus status, String reason, long version) {

    /** No override. */
    public static final StatusOverride NONE = new StatusOverride(InstanceStatus.UP, "", 0);

    public StatusOverride {
        if (version < 0) {
            throw new IllegalArgumentException("version must be at least 0, got " + version);
        }
    }
}
