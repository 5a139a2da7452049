// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import io.tagbahn.model.Iri;
import io.tagbahn.model.OntologyEffect;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Computes the effect on registered tags of replacing one closure with another. */
public final class ClosureChange {

    private ClosureChange() {}

    public static OntologyEffect between(TermClosure before, TermClosure after, Collection<? extends Tag> tags) {
        Map<Iri, Difference> terms = new HashMap<>();
        Map<Iri, Difference> predicates = new HashMap<>();
        int gaining = 0;
        int losing = 0;
        List<String> examples = new ArrayList<>();
        for (Tag tag : tags) {
            List<Difference> differences = new ArrayList<>();
            Stream.of(before, after)
                    .flatMap(closure -> closure.plainNames().terms(tag.spelling()).stream())
                    .forEach(term -> differences.add(Difference.ofTerm(before, after, term)));
            if (tag instanceof Iri iri) {
                differences.add(terms.computeIfAbsent(iri, term -> Difference.ofTerm(before, after, term)));
            } else if (tag instanceof Statement statement) {
                Stream.of(statement.subject(), statement.object())
                        .filter(Iri.class::isInstance)
                        .map(Iri.class::cast)
                        .forEach(iri -> differences.add(
                                terms.computeIfAbsent(iri, term -> Difference.ofTerm(before, after, term))));
                differences.add(predicates.computeIfAbsent(
                        statement.predicate(), term -> Difference.ofPredicate(before, after, term)));
            }
            boolean gains = differences.stream().anyMatch(difference -> difference.gained.isPresent());
            boolean loses = differences.stream().anyMatch(difference -> difference.lost.isPresent());
            gaining += gains ? 1 : 0;
            losing += loses ? 1 : 0;
            if ((gains || loses) && examples.size() < OntologyEffect.EXAMPLES_MAX) {
                examples.add(example(tag, differences));
            }
        }
        return new OntologyEffect(gaining, losing, examples);
    }

    private static String example(Tag tag, List<Difference> differences) {
        StringBuilder words = new StringBuilder(tag.spelling());
        differences.stream()
                .flatMap(difference -> difference.gained.stream())
                .findFirst()
                .ifPresent(term -> words.append(" would also match ").append(term));
        differences.stream()
                .flatMap(difference -> difference.lost.stream())
                .findFirst()
                .ifPresent(term -> words.append(" would no longer match ").append(term));
        return words.toString();
    }

    /** The first query term that one advertised term starts matching, and the first that it stops matching. */
    private record Difference(Optional<String> gained, Optional<String> lost) {

        static Difference ofTerm(TermClosure before, TermClosure after, Iri term) {
            return of(before.matchedBy(term), after.matchedBy(term));
        }

        static Difference ofPredicate(TermClosure before, TermClosure after, Iri term) {
            return of(before.matchedByPredicate(term), after.matchedByPredicate(term));
        }

        private static Difference of(Set<String> before, Set<String> after) {
            return new Difference(firstOnlyIn(after, before), firstOnlyIn(before, after));
        }

        private static Optional<String> firstOnlyIn(Set<String> terms, Set<String> others) {
            return terms.stream().filter(term -> !others.contains(term)).min(Comparator.naturalOrder());
        }
    }
}
