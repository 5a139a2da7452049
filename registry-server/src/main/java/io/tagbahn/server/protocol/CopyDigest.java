// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.InstanceId;
import java.util.List;
import java.util.OptionalLong;

/**
 * Stands in for a copy that the receiver probably has. Unlike an {@link InstanceDigest}, it does not depend on a ring.
 *
 * @param version a hash of everything but the postings and the remaining lease time
 * @param entries the {@link String#hashCode} of each posted entry, in the order of the entries; empty for a record
 * @param leftMillis the remaining lease time of a record; empty for postings
 */
public record CopyDigest(InstanceId id, long version, List<Integer> entries, OptionalLong leftMillis) {

    public CopyDigest {
        entries = List.copyOf(entries);
    }
}
