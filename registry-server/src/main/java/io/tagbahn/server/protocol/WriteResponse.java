// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.List;
import java.util.Optional;

/**
 * The primary's response to a write.
 *
 * @param generation of the registration or deregistration
 * @param known whether the instance was registered on the primary
 * @param record the resulting record; empty after a deregistration
 * @param removed the entries that the instance lost, sorted
 * @param persistent for a deregistration, whether the primary knows the instance as persistent, now or in the past
 */
public record WriteResponse(
        ReplicaStatus node,
        long generation,
        boolean known,
        Optional<Change.RecordCopy> record,
        List<String> removed,
        boolean persistent) {

    public WriteResponse {
        removed = List.copyOf(removed);
    }

    public WriteResponse(
            ReplicaStatus node,
            long generation,
            boolean known,
            Optional<Change.RecordCopy> record,
            List<String> removed) {
        this(node, generation, known, record, removed, false);
    }
}
