// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.List;

/** What a node made of changes, in their order. */
public record ApplyResponse(ReplicaStatus node, List<ApplyOutcome> outcomes) {

    public ApplyResponse {
        outcomes = List.copyOf(outcomes);
    }
}
