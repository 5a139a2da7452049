// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference.explain;

import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.RankedInstance;
import java.util.List;
import java.util.Optional;

/**
 * What a lookup returned to its caller.
 *
 * @param hasSubstitutes whether the instances stand in for a match
 * @param isCutOff whether the lookup's limit may have dropped instances
 */
public record Outcome(List<Instance> instances, boolean hasSubstitutes, boolean isCutOff) {

    /** Returns the outcome of a lookup that has neither a limit nor substitutes. */
    public static Outcome of(List<Instance> instances) {
        return new Outcome(instances, false, false);
    }

    public static Outcome of(QueryResult result) {
        List<RankedInstance> ranked = result.instances();
        return new Outcome(
                ranked.stream().map(RankedInstance::instance).toList(),
                ranked.stream().anyMatch(RankedInstance::substitute),
                result.total() > ranked.size());
    }

    /** Returns the namespace that answered, or empty if none did. */
    public Optional<Namespace> source() {
        return instances.stream().findFirst().map(Instance::namespace);
    }

    public boolean canTakeCalls() {
        return instances.stream().anyMatch(Instance::canTakeCalls);
    }

    /** Returns true if the requested namespace had a match that can take calls, so that there is nothing to explain. */
    public boolean isOrdinary(Namespace requested) {
        return !hasSubstitutes && canTakeCalls() && source().equals(Optional.of(requested));
    }
}
