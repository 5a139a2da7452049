// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import io.tagbahn.semantics.internal.axioms.PlainNames;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Selects the facts of a {@link ConceptHistory} on which the {@link TermsInUse} depend. */
final class HistoryInUse {
    private static final Pattern BETWEEN_WORDS = Pattern.compile("[<>\\s]+");

    private final Set<String> entries;
    private final Set<FactKey> watchedNames = new HashSet<>();

    /** The concepts for which a watch may have to know everything that was under them. */
    private final Set<String> watchedConcepts = new HashSet<>();

    /** The IRIs that a token's limits are compared with, and the limits themselves. */
    private final Set<String> terms = new HashSet<>();

    /** @param closure the one in which names are resolved, besides the history */
    HistoryInUse(TermsInUse used, TermClosure closure, ConceptHistory history) {
        this.entries = used.entries();
        used.limits().forEach(limit -> terms.add(limit.value()));
        for (String entry : entries) {
            terms.addAll(words(entry));
            closure.concepts().namedByTag(entry).forEach(concept -> terms.add(concept.value()));
            terms.addAll(history.formerlyMeant(FactKey.tag(entry)));
        }
        for (String term : used.watched()) {
            for (String word : words(term)) {
                watchedNames.add(FactKey.name(word));
                watchedConcepts.add(word);
                closure.concepts().candidates(word).forEach(concept -> watchedConcepts.add(concept.value()));
                watchedConcepts.addAll(history.formerlyMeant(FactKey.name(word)));
            }
        }
        terms.addAll(watchedConcepts);
    }

    /** Returns a text, and its parts if it is a statement. */
    private static List<String> words(String text) {
        return Stream.concat(Stream.of(text), BETWEEN_WORDS.splitAsStream(text)).toList();
    }

    Set<String> watchedConcepts() {
        return watchedConcepts;
    }

    boolean isUsed(String term) {
        return terms.contains(term) || (PlainNames.isTerm(term) && entries.contains(PlainNames.name(term)));
    }

    boolean includes(ConceptHistory.Fact fact) {
        String subject = fact.key().subject();
        return switch (fact.key().kind()) {
            case CONCEPT -> watchedConcepts.contains(subject) || (terms.contains(subject) && isUsed(fact.term()));
            case NAME -> watchedNames.contains(fact.key());
            case TAG -> entries.contains(subject) || terms.contains(fact.term());
            case ONE_WAY -> terms.contains(fact.term());
            case UNKNOWN -> false;
        };
    }
}
