// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

/** What a digest of persistent registrations covers. */
public enum DigestScope {
    /** Records and tombstones, which is all that nodes of earlier releases compare. */
    REGISTRATIONS,
    /** The health verdicts of the records as well. */
    WITH_VERDICTS
}
