// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.List;

/** The outcomes of replicated changes, in request order. */
public record ApplyResponse(ReplicaStatus node, List<ApplyOutcome> outcomes) {

    public ApplyResponse {
        outcomes = List.copyOf(outcomes);
    }
}
