// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference.explain;

import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import java.util.List;
import java.util.stream.Stream;

/**
 * An instance that a lookup might have returned, as the caller may see it.
 *
 * @param entries its service name and tags, or at least those that meet a term of the lookup
 * @param hindrances what keeps it out of every lookup
 */
public record Candidate(Instance instance, List<String> entries, List<Fact> hindrances) {

    boolean isAvailable() {
        return hindrances.isEmpty() && instance.canTakeCalls();
    }

    /** Returns everything that keeps calls from the instance. */
    List<Fact> obstacles() {
        return instance.weight() > 0
                ? hindrances
                : Stream.concat(hindrances.stream(), Stream.of(Fact.of("has weight 0, so it gets no calls")))
                        .toList();
    }

    String service() {
        return instance.serviceName().value();
    }

    Namespace namespace() {
        return instance.namespace();
    }
}
