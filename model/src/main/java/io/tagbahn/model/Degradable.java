// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

/** A result that says how far it can be trusted. */
public interface Degradable {

    DegradedReason degradedReason();

    /** Returns true if the result may be missing live instances or may include dead ones. */
    default boolean degraded() {
        return degradedReason().isDegraded();
    }

    /** Returns true if live instances may be missing, so that a caller should not drop the ones that it knows. */
    default boolean mayBeIncomplete() {
        return degradedReason() == DegradedReason.INCOMPLETE;
    }
}
