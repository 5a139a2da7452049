// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

/** How a registration treats the instance's existing tags. */
public enum RegisterMode {
    /** Replaces the instance and all its tags. */
    REPLACE,
    /** Adds the tags and renews the lease. The instance's other fields are unchanged. */
    ADD,
    /** Removes the tags and renews the lease. The instance's other fields are unchanged. */
    REMOVE
}
