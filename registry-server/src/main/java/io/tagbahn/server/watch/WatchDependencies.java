// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.inference.QueryPlan;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Finds the watched queries that a changed entry may affect, including those that combine several lookups. It splits
 * each query into the lookups that it depends on, and files those in a {@link WatchIndex}.
 */
final class WatchDependencies {

    private final WatchIndex index = new WatchIndex();
    private final Map<WatchTarget, Set<WatchTarget>> partsOf = new HashMap<>();
    private final Map<WatchTarget, Set<WatchTarget>> dependents = new HashMap<>();
    private Closure closure = Closure.empty();

    /** Sets a new closure, and returns the queries whose results may change with it. */
    List<WatchTarget> closure(Closure now) {
        List<WatchTarget> inferred = partsOf.keySet().stream()
                .filter(target -> !(target instanceof WatchTarget.Entries entries)
                        || entries.visibility().isLimited())
                .toList();
        inferred.forEach(this::remove);
        closure = now;
        index.closure(now);
        inferred.forEach(this::add);
        return inferred;
    }

    void add(WatchTarget target) {
        Set<WatchTarget> parts = parts(target);
        partsOf.put(target, parts);
        for (WatchTarget part : parts) {
            if (!dependents.containsKey(part)) {
                index.add(part);
            }
            dependents.computeIfAbsent(part, first -> new LinkedHashSet<>(2)).add(target);
        }
    }

    void remove(WatchTarget target) {
        for (WatchTarget part : Objects.requireNonNullElse(partsOf.remove(target), Set.<WatchTarget>of())) {
            Set<WatchTarget> others = dependents.get(part);
            if (others != null && others.remove(target) && others.isEmpty()) {
                dependents.remove(part);
                index.remove(part);
            }
        }
    }

    /** Returns the queries whose results may have changed. */
    Set<WatchTarget> affected(Collection<String> entries) {
        Set<WatchTarget> affected = new HashSet<>();
        index.affected(entries).forEach(part -> affected.addAll(dependents.getOrDefault(part, Set.of())));
        return affected;
    }

    private Set<WatchTarget> parts(WatchTarget target) {
        if (target instanceof WatchTarget.Semantic semantic
                && !semantic.selector().entries().isEmpty()) {
            return Set.of(target, new WatchTarget.Entries(semantic.selector().entries()));
        }
        if (!(target instanceof WatchTarget.Query query)) {
            return Set.of(target);
        }
        Set<WatchTarget> parts = new HashSet<>();
        try {
            QueryPlan plan = QueryPlan.of(query.query(), closure);
            parts.add(new WatchTarget.Entries(plan.entries()));
            plan.patterns().forEach(pattern -> parts.add(new WatchTarget.Semantic(MatchQuery.of(pattern))));
        } catch (InvalidArgument ambiguous) {
            return Set.of(); // the query fails until the closure changes
        }
        return parts;
    }
}
