// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.InstanceId;

/**
 * A digest of what a node stores, or should store, of one instance.
 *
 * @param hash of all that data
 */
public record InstanceDigest(InstanceId id, long generation, Kind kind, long hash) {

    /** The form in which the instance is stored. */
    public enum Kind {
        /** Postings under some of its entries. */
        POSTINGS,
        /** The record, and postings. */
        RECORD,
        /** A deregistration tombstone. */
        TOMBSTONE
    }
}
