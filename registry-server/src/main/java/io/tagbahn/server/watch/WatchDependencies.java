// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.semantics.internal.axioms.PlainNames;
import io.tagbahn.semantics.internal.closure.ConceptHistory.LastMeaning;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.inference.QueryPlan;
import io.tagbahn.server.inference.Visibility;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the watched queries that a changed entry may affect, including those that combine several lookups. It splits
 * each query into the lookups that it depends on, and files those in the {@link WatchIndex} of each namespace that
 * the query may look in.
 */
final class WatchDependencies {

    private static final Logger log = LoggerFactory.getLogger(WatchDependencies.class);

    /** The lookups that queries depend on in one namespace. */
    private record Lookups(WatchIndex index, Map<WatchTarget, Set<WatchTarget>> dependents) {}

    private final Map<Namespace, Lookups> byNamespace = new HashMap<>();
    private final Map<WatchTarget, Set<WatchTarget>> partsOf = new LinkedHashMap<>();

    /** The queries with a term that keeps its last meaning. */
    private final Set<WatchTarget> outdated = new LinkedHashSet<>();

    private TermClosure closure = TermClosure.empty();

    int outdated() {
        return outdated.size();
    }

    /** Sets a new closure, and returns the queries whose results may change with it. */
    List<WatchTarget> closure(TermClosure now) {
        List<WatchTarget> inferred = partsOf.keySet().stream()
                .filter(target -> !(target instanceof WatchTarget.Entries entries)
                        || entries.visibility().isLimited())
                .toList();
        inferred.forEach(this::removeParts);
        closure = now;
        byNamespace.values().forEach(lookups -> lookups.index().closure(now));
        inferred.forEach(this::add);
        return inferred;
    }

    void add(WatchTarget target) {
        List<LastMeaning> kept = target.kept(closure);
        if (kept.isEmpty()) {
            outdated.remove(target);
        } else if (outdated.add(target)) {
            kept.forEach(last -> log.warn(
                    "in a watch of namespace {}, {}", target.visibility().namespace(), last.warning()));
        }
        Set<WatchTarget> parts = target instanceof WatchTarget.Semantic semantic && !kept.isEmpty()
                ? keptParts(semantic, kept.get(0))
                : parts(target);
        partsOf.put(target, parts);
        for (Namespace namespace : namespaces(target)) {
            Lookups lookups = byNamespace.computeIfAbsent(namespace, first -> newLookups());
            for (WatchTarget part : parts) {
                if (!lookups.dependents().containsKey(part)) {
                    lookups.index().add(part);
                }
                lookups.dependents()
                        .computeIfAbsent(part, first -> new LinkedHashSet<>(2))
                        .add(target);
            }
        }
    }

    private Lookups newLookups() {
        WatchIndex index = new WatchIndex();
        index.closure(closure);
        return new Lookups(index, new HashMap<>());
    }

    private static List<Namespace> namespaces(WatchTarget target) {
        return Stream.concat(Stream.of(target.visibility()), target.visibility().fallback().stream())
                .map(Visibility::namespace)
                .toList();
    }

    void remove(WatchTarget target) {
        outdated.remove(target);
        removeParts(target);
    }

    private void removeParts(WatchTarget target) {
        Set<WatchTarget> parts = Objects.requireNonNullElse(partsOf.remove(target), Set.of());
        for (Namespace namespace : namespaces(target)) {
            byNamespace.computeIfPresent(namespace, (same, lookups) -> {
                for (WatchTarget part : parts) {
                    Set<WatchTarget> others = lookups.dependents().get(part);
                    if (others != null && others.remove(target) && others.isEmpty()) {
                        lookups.dependents().remove(part);
                        lookups.index().remove(part);
                    }
                }
                return lookups.dependents().isEmpty() ? null : lookups;
            });
        }
    }

    /** Returns the queries whose results may have changed, given the store keys of the changed entries. */
    Set<WatchTarget> affected(Collection<String> keys) {
        Set<WatchTarget> affected = new LinkedHashSet<>();
        Map<Namespace, List<String>> changed = new HashMap<>();
        for (String key : keys) {
            changed.computeIfAbsent(StoreKeys.namespace(key), first -> new ArrayList<>())
                    .add(StoreKeys.plain(key));
        }
        changed.forEach((namespace, entries) -> {
            Lookups lookups = byNamespace.get(namespace);
            if (lookups != null) {
                for (WatchTarget part : lookups.index().affected(entries)) {
                    affected.addAll(lookups.dependents().getOrDefault(part, Set.of()));
                }
            }
        });
        return affected;
    }

    private static Set<WatchTarget> keptParts(WatchTarget.Semantic semantic, LastMeaning last) {
        Set<WatchTarget> parts = new LinkedHashSet<>();
        parts.add(new WatchTarget.Entries(semantic.selector().entries()));
        parts.add(new WatchTarget.Entries(last.plainNames().stream()
                .map(term -> PlainNames.name(term.value()))
                .toList()));
        last.patterns()
                .forEach(pattern ->
                        parts.add(new WatchTarget.Semantic(semantic.query().withPattern(pattern))));
        return parts;
    }

    private Set<WatchTarget> parts(WatchTarget target) {
        if (target instanceof WatchTarget.Semantic semantic
                && !semantic.selector().entries().isEmpty()) {
            return Set.of(target, new WatchTarget.Entries(semantic.selector().entries()));
        }
        if (!(target instanceof WatchTarget.Query query)) {
            return Set.of(target);
        }
        Set<WatchTarget> parts = new LinkedHashSet<>();
        try {
            QueryPlan plan = QueryPlan.of(query.query(), closure, query.since());
            parts.add(new WatchTarget.Entries(plan.entries()));
            plan.queries().forEach(part -> parts.add(new WatchTarget.Semantic(part)));
        } catch (InvalidArgument | NotReady unresolved) {
            return Set.of(); // the query fails until the closure changes
        }
        return Collections.unmodifiableSet(parts);
    }
}
