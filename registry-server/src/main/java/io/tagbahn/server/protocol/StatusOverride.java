// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.InstanceStatus;

/**
 * An operator's versioned override of an instance's status.
 *
 * @param status {@link InstanceStatus#UP} clears an earlier override
 * @param version the higher one wins, whatever the order of delivery; 0 if none was ever set
 * @param author who set it; empty if that is unknown. Nodes of earlier releases drop it, so it never decides a merge
 */
public record StatusOverride(InstanceStatus status, String reason, long version, String author) {

    /** No override. */
    public static final StatusOverride NONE = new StatusOverride(InstanceStatus.UP, "", 0);

    public StatusOverride {
        if (version < 0) {
            throw new IllegalArgumentException("version must be at least 0, got " + version);
        }
    }

    /** Creates an override of an unknown author. */
    public StatusOverride(InstanceStatus status, String reason, long version) {
        this(status, reason, version, "");
    }
}
