// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPattern;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.TagIndex;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the watched queries that a changed entry may affect.
 *
 * <p>Exact lookups are indexed by their entries. A semantic query is indexed under one of its terms: a matching tag has
 * a term that is narrower or broader than that one, and the closure gives the terms that each term of a tag satisfies.
 * A candidate found this way is affected only if a changed tag matches it.
 */
final class WatchIndex {

    private final Map<String, Set<WatchTarget>> byEntry = new HashMap<>();
    /** Semantic queries by their own term. */
    private final Map<String, Set<WatchTarget.Semantic>> byTerm = new HashMap<>();
    /** Semantic queries by every term that is broader than their own. */
    private final Map<String, Set<WatchTarget.Semantic>> byBroader = new HashMap<>();

    private final Set<WatchTarget.Semantic> byNothing = new HashSet<>();
    private final Set<WatchTarget.Semantic> semanticTargets = new HashSet<>();
    private Closure closure = Closure.empty();

    /** Sets the closure, and reindexes the semantic queries if it changed. */
    void closure(Closure now) {
        if (closure.version().equals(now.version())) {
            return;
        }
        Set<WatchTarget.Semantic> all = new HashSet<>(semanticTargets);
        all.forEach(this::remove);
        closure = now;
        all.forEach(this::add);
    }

    void add(WatchTarget target) {
        if (target instanceof WatchTarget.Entries entries) {
            entries.entries().forEach(entry -> put(byEntry, entry, target));
        } else if (target instanceof WatchTarget.Semantic semantic) {
            semanticTargets.add(semantic);
            file(semantic, true);
        }
    }

    void remove(WatchTarget target) {
        if (target instanceof WatchTarget.Entries entries) {
            entries.entries().forEach(entry -> take(byEntry, entry, target));
        } else if (target instanceof WatchTarget.Semantic semantic) {
            semanticTargets.remove(semantic);
            file(semantic, false);
        }
    }

    private void file(WatchTarget.Semantic semantic, boolean in) {
        for (TagPattern pattern :
                closure.concepts().resolveOrNothing(semantic.query().pattern())) {
            file(semantic, term(pattern), in);
        }
    }

    private void file(WatchTarget.Semantic semantic, Optional<Iri> term, boolean in) {
        if (term.isEmpty()) {
            if (in) {
                byNothing.add(semantic);
            } else {
                byNothing.remove(semantic);
            }
            return;
        }
        MatchMode mode = semantic.query().mode();
        if (mode != MatchMode.COVER) {
            file(byTerm, term.get().ntriples(), semantic, in);
        }
        if (mode != MatchMode.SPECIALISE) {
            closure.termsAnswered(term.get()).forEach(broader -> file(byBroader, broader, semantic, in));
        }
    }

    private static <T> void file(Map<String, Set<T>> map, String key, T target, boolean in) {
        if (in) {
            put(map, key, target);
        } else {
            take(map, key, target);
        }
    }

    /** Picks one term of the pattern that every matching tag must match. */
    private static Optional<Iri> term(TagPattern pattern) {
        if (pattern instanceof TagPattern.Concept concept) {
            return Optional.of(concept.concept());
        }
        if (pattern instanceof TagPattern.Shape shape) {
            return shape.object()
                    .filter(Iri.class::isInstance)
                    .map(Iri.class::cast)
                    .or(shape::subject)
                    .or(shape::predicate);
        }
        return Optional.empty();
    }

    private static <T> void put(Map<String, Set<T>> map, String key, T target) {
        map.computeIfAbsent(key, fresh -> new LinkedHashSet<>()).add(target);
    }

    private static <T> void take(Map<String, Set<T>> map, String key, T target) {
        Set<T> targets = map.get(key);
        if (targets != null) {
            targets.remove(target);
            if (targets.isEmpty()) {
                map.remove(key);
            }
        }
    }

    /** Returns the queries whose results may have changed. */
    Set<WatchTarget> affected(Collection<String> entries) {
        Set<WatchTarget> affected = new HashSet<>();
        entries.forEach(entry -> affected.addAll(byEntry.getOrDefault(entry, Set.of())));
        if (!semanticTargets.isEmpty()) {
            addSemantic(entries, affected);
        }
        return affected;
    }

    /** Matching the changed tags locally is cheaper than rerunning a query on all nodes. */
    private void addSemantic(Collection<String> entries, Set<WatchTarget> affected) {
        List<Tag> tags = new ArrayList<>();
        Set<WatchTarget.Semantic> candidates = new HashSet<>(byNothing);
        for (String entry : entries) {
            parsed(entry).ifPresent(tag -> {
                tags.add(tag);
                addCandidates(tag, candidates);
                closure.plainNames().terms(entry).forEach(term -> addCandidates(term, candidates));
            });
        }
        if (!candidates.isEmpty()) {
            TagIndex changed = TagIndex.of(closure, tags);
            candidates.stream()
                    .filter(semantic -> changed.hasMatch(semantic.query()))
                    .forEach(affected::add);
        }
    }

    private static Optional<Tag> parsed(String entry) {
        try {
            return Optional.of(Tag.parse(entry));
        } catch (InvalidArgument e) {
            return Optional.empty(); // not a tag, so it cannot match
        }
    }

    private void addCandidates(Tag tag, Set<WatchTarget.Semantic> candidates) {
        if (!byTerm.isEmpty()) {
            closure.termsAnswered(tag).forEach(term -> candidates.addAll(byTerm.getOrDefault(term, Set.of())));
        }
        if (!byBroader.isEmpty()) {
            Closure.termsOf(tag).forEach(term -> candidates.addAll(byBroader.getOrDefault(term, Set.of())));
        }
    }
}
