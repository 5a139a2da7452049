// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;

/**
 * Whether a registration comes from a process that has registered before. That decides which health verdict it starts with.
 *
 * @hidden
 */
@Internal
public enum Registrant {
    /** The client does not say. */
    UNKNOWN,
    /** The process has just started, so the verdict of its predecessor does not apply. */
    NEW_PROCESS,
    /** The process registers again, as after an outage or to change its tags. */
    SAME_PROCESS,
    /** A snapshot is being restored. The verdict is that of {@link #UNKNOWN}. */
    RESTORE,
    /** The registration is checked as that of a new description, and nothing is stored. */
    DRY_RUN
}
