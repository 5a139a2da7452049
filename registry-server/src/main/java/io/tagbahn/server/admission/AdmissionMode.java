// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.admission;

import java.util.Locale;

/** Selects whether admission decisions are made and enforced. */
public enum AdmissionMode {
    /** Every call is executed and nothing is counted. */
    OFF,
    /** Decisions are made and counted, but every call is executed. */
    OBSERVE,
    /** Rejected calls are not executed. */
    ENFORCE;

    /** Returns the name as it is written in the configuration. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
