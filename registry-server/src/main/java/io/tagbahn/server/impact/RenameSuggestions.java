// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.impact;

import io.tagbahn.model.Iri;
import io.tagbahn.model.TagPattern;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.closure.Concepts;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.matching.TagIndex;
import io.tagbahn.text.Suggestions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Guesses which new concept replaces a removed one, from the traits that the two share. */
final class RenameSuggestions {

    /** The most removed concepts, and the most new ones, that are compared. */
    private static final int CONCEPTS_MAX = 500;

    private static final int MEMBERS_MAX = 20;

    /** The weight of a trait that is enough on its own. A parent or a word of the name weighs half as much. */
    private static final int DECISIVE = 2;

    private static final Pattern BETWEEN_WORDS = Pattern.compile("[-_]|(?<=\\p{Ll})(?=\\p{Lu})");

    private record Trait(String kind, String value, int weight) {}

    private RenameSuggestions() {}

    /** Returns the probable successor of each removed concept that has exactly one. */
    static Map<Iri, Iri> of(List<Iri> removed, TermClosure before, TermClosure after) {
        if (removed.isEmpty()) {
            return Map.of();
        }
        List<Iri> added = after.concepts().all().stream()
                .filter(concept -> !before.knows(concept))
                .limit(CONCEPTS_MAX)
                .toList();
        Map<Trait, List<Iri>> byTrait = new HashMap<>();
        for (Iri concept : added) {
            traits(concept, after)
                    .forEach(trait -> byTrait.computeIfAbsent(trait, first -> new ArrayList<>())
                            .add(concept));
        }
        Map<String, Iri> byName =
                added.stream().collect(Collectors.toMap(Concepts::shortName, iri -> iri, (one, other) -> one));
        Map<Iri, Iri> successors = new HashMap<>();
        for (Iri concept : removed.subList(0, added.isEmpty() ? 0 : Math.min(removed.size(), CONCEPTS_MAX))) {
            Map<Iri, Integer> scores = new HashMap<>();
            for (Trait trait : traits(concept, before)) {
                byTrait.getOrDefault(trait, List.of())
                        .forEach(other -> scores.merge(other, trait.weight(), Integer::sum));
            }
            Suggestions.nearest(Concepts.shortName(concept), byName.keySet())
                    .map(byName::get)
                    .ifPresent(other -> scores.merge(other, DECISIVE, Integer::sum));
            best(scores).ifPresent(successor -> successors.put(concept, successor));
        }
        return Collections.unmodifiableMap(successors);
    }

    /** A tie suggests a split, for which {@code was} is the wrong tool. */
    private static Optional<Iri> best(Map<Iri, Integer> scores) {
        int highest = scores.values().stream().reduce(DECISIVE, Math::max);
        List<Iri> best = scores.entrySet().stream()
                .filter(score -> score.getValue() == highest)
                .map(Map.Entry::getKey)
                .toList();
        return best.size() == 1 ? Optional.of(best.get(0)) : Optional.empty();
    }

    private static Set<Trait> traits(Iri concept, TermClosure closure) {
        Concepts concepts = closure.concepts();
        Set<Trait> traits = new HashSet<>();
        concepts.label(concept).ifPresent(label -> traits.add(new Trait("label", label, DECISIVE)));
        concepts.children(concept).stream()
                .limit(MEMBERS_MAX)
                .forEach(child -> traits.add(new Trait("child", child.value(), DECISIVE)));
        MatchQuery members = MatchQuery.of(new TagPattern.Concept(concept)).limitedTo(MEMBERS_MAX);
        TagIndex.empty(closure).withNames(name -> true).match(members).matches().stream()
                .filter(match -> match.distance() == 1)
                .forEach(match -> traits.add(new Trait("member", match.tag(), DECISIVE)));
        Set<String> words = words(concept);
        for (Iri parent : concepts.parents(concept)) {
            traits.add(new Trait("parent", parent.value(), 1));
            words.removeAll(words(parent)); // siblings share these anyway
        }
        words.forEach(word -> traits.add(new Trait("word", word, 1)));
        return traits;
    }

    private static Set<String> words(Iri concept) {
        return BETWEEN_WORDS
                .splitAsStream(Concepts.shortName(concept))
                .map(word -> word.toLowerCase(Locale.ROOT))
                .collect(Collectors.toCollection(HashSet::new));
    }
}
