// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

/**
 * Identifies the service name and the full set of tags in one version of an instance's record. Every posting carries it, so
 * a reader can tell whether the postings that it got from several owners belong to the same version.
 *
 * @param hash 0 only in {@link #UNKNOWN}
 * @param entries the number of entries in the record
 */
public record RecordFingerprint(long hash, int entries) {

    /** The fingerprint of a posting that came from a node of an earlier release. */
    public static final RecordFingerprint UNKNOWN = new RecordFingerprint(0, 0);

    /** Returns the later of two fingerprints of one generation, within which tags are only added. */
    public RecordFingerprint later(RecordFingerprint other) {
        boolean isLater = entries == other.entries ? hash > other.hash : entries > other.entries;
        return isLater ? this : other;
    }
}
