// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health;

import io.tagbahn.model.InstanceId;

/**
 * Identifies one check of one instance.
 *
 * @param checkId the id of a named check, or {@link #OWN}
 */
public record CheckKey(InstanceId instance, String checkId) {

    /** The id of the check in {@link io.tagbahn.model.Instance#check()}. */
    public static final String OWN = "";
}
