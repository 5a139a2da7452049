// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference.explain;

import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import java.util.List;

/**
 * An instance that a lookup might have returned, as the caller may see it.
 *
 * @param entries its service name and tags, or at least those that meet a term of the lookup
 * @param hindrances what keeps it out of every lookup; empty if it is available
 */
public record Candidate(Instance instance, List<String> entries, List<Fact> hindrances) {

    boolean isAvailable() {
        return hindrances.isEmpty();
    }

    String service() {
        return instance.serviceName().value();
    }

    Namespace namespace() {
        return instance.namespace();
    }
}
