// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.local;

import io.tagbahn.semantics.internal.description.NamedParts;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.description.WholeDescriptions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.jena.graph.Node;

/** The facts of a namespace, in canonical spelling and grouped by description. Not thread-safe. */
public final class FactGroups {

    private final Set<String> shared = new HashSet<>();

    /** Sorted facts, by the generated IRI of their provider. */
    private final Map<String, List<String>> described = new HashMap<>();

    private final SortedSet<String> incomplete = new TreeSet<>();
    private int size;

    /** Returns the description that owns a term. */
    public static Optional<String> ownerOf(String term) {
        return OwnedIri.parse(term).map(OwnedIri::description);
    }

    public static Optional<String> ownerOf(Node term) {
        return term.isURI() ? ownerOf(term.getURI()) : Optional.empty();
    }

    /** Visits the descriptions whose nodes a fact uses as its predicate, or refers to from outside. */
    public static void forEachReference(String fact, Consumer<String> action) {
        int subjectEnd = fact.indexOf('>');
        if (fact.indexOf('~', subjectEnd) < 0) {
            return;
        }
        int predicateEnd = fact.indexOf('>', subjectEnd + 1);
        ownerOf(fact.substring(subjectEnd + "> <".length(), predicateEnd)).ifPresent(action);
        NamedParts.objectOf(fact)
                .flatMap(FactGroups::ownerOf)
                .filter(target -> !Optional.of(target).equals(ownerOf(NamedParts.subjectOf(fact))))
                .ifPresent(action);
    }

    /**
     * Adds and removes facts.
     *
     * @param changes whether each fact exists now
     * @param changedShared receives the changed facts that belong to no description
     * @return the descriptions that have changed
     */
    public Set<String> apply(Map<String, Boolean> changes, Consumer<String> changedShared) {
        Map<String, Optional<String>> owners = new HashMap<>();
        Set<String> changed = new HashSet<>();
        changes.forEach((fact, exists) -> {
            Optional<String> owner = owners.computeIfAbsent(NamedParts.subjectOf(fact), FactGroups::ownerOf);
            if (owner.isPresent()
                    ? update(owner.get(), fact, exists)
                    : exists ? shared.add(fact) : shared.remove(fact)) {
                size += exists ? 1 : -1;
                owner.ifPresentOrElse(changed::add, () -> changedShared.accept(fact));
            }
        });
        for (String description : changed) {
            int found = of(description).size();
            if (found == 0 || found == OwnedIri.parse(description).orElseThrow().statements()) {
                incomplete.remove(description);
            } else {
                incomplete.add(description);
            }
        }
        return changed;
    }

    private boolean update(String description, String fact, boolean exists) {
        List<String> facts = described.computeIfAbsent(description, first -> new ArrayList<>());
        int index = Collections.binarySearch(facts, fact);
        if (exists && index < 0) {
            facts.add(-index - 1, fact);
        } else if (!exists && index >= 0) {
            facts.remove(index);
        }
        if (facts.isEmpty()) {
            described.remove(description);
        }
        return exists == (index < 0);
    }

    public int size() {
        return size;
    }

    public Set<String> shared() {
        return Collections.unmodifiableSet(shared);
    }

    /** Returns all facts, except those of some descriptions. */
    public List<String> without(Predicate<String> isLeftOut) {
        List<String> all = new ArrayList<>(shared);
        // A nearly sorted list makes the later sort cheap.
        new TreeMap<>(described)
                .forEach((description, owned) -> all.addAll(isLeftOut.test(description) ? List.of() : owned));
        return all;
    }

    public boolean hasDescriptions() {
        return !described.isEmpty();
    }

    public List<String> of(String description) {
        return described.getOrDefault(description, List.of());
    }

    public boolean isWhole(String description) {
        return described.containsKey(description) && !incomplete.contains(description);
    }

    /** Returns messages about the incomplete descriptions. */
    public List<String> diagnostics() {
        return WholeDescriptions.diagnostics(
                incomplete, description -> of(description).size());
    }
}
