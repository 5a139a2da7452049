// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.OptionalLong;

/**
 * What a state transfer asks of a source.
 *
 * @param heldRing the hash of a ring whose share the requester already has
 */
public record TransferScope(Pass pass, OptionalLong heldRing) {

    /** An instance's sender is its first home on the current ring, not counting the requester. */
    public enum Pass {
        /** Whole copies from all records and postings, and no digests. */
        ALL,
        /** The tombstones, and the copies from the records whose sender the source is. */
        COPIES,
        /** Digests of the copies from its other records. */
        DIGESTS,
        /** Like {@link #DIGESTS}, and also of the postings whose records the source does not have. */
        DIGESTS_WITH_POSTINGS
    }
}
