// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import io.tagbahn.model.Iri;
import io.tagbahn.semantics.internal.axioms.Axiom;
import io.tagbahn.semantics.internal.axioms.PlainNames;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.closure.ConceptHistory.Fact;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds what one closure says and its successor does not, as facts for the {@link ConceptHistory}. */
final class LostFacts {

    /** The maximum number of ancestors visited, which grows with the square of a hierarchy's depth. */
    private static final int STEPS_MAX = 2_000_000;

    private final TermClosure before;
    private final TermClosure after;
    private final HierarchyChanges changes;
    private final long version;
    private final Optional<HistoryInUse> needed;
    private final List<Fact> facts = new ArrayList<>();
    private long chars;
    private long steps;

    /** @param needed restricts the search to the facts in use, if the change has too many to keep */
    LostFacts(TermClosure before, TermClosure after, long version, Optional<HistoryInUse> needed) {
        this.needed = needed;
        this.before = before;
        this.after = after;
        this.changes = new HierarchyChanges(before, after);
        this.version = version;
        Set<Iri> doubtful = before.concepts().mayLoseNames(after.concepts());
        for (Iri concept : before.concepts().all()) {
            if (doubtful.contains(concept)) {
                findNames(concept);
            }
            before.concepts().formerNames(concept).forEach(this::findNames);
        }
        findAncestors();
        findExchanged();
    }

    List<Fact> facts() {
        return facts;
    }

    boolean isComplete() {
        return chars <= (needed.isPresent() ? ConceptHistory.CHARS_IN_USE_MAX : ConceptHistory.CHARS_MAX)
                && steps <= STEPS_MAX;
    }

    private void add(FactKey key, String term) {
        // A synonym may contain a line break, and a term of an older document may not be a valid IRI.
        if (isComplete()
                && key.subject().chars().noneMatch(Character::isISOControl)
                && Concepts.iri(term).isPresent()) {
            Fact fact = new Fact(key, term, version);
            if (needed.map(only -> only.includes(fact)).orElse(true)) {
                facts.add(fact);
                chars += fact.chars();
            }
        }
    }

    private void findNames(Iri concept) {
        Concepts concepts = before.concepts();
        String shortName = Concepts.shortName(concept);
        Stream.of(List.of(shortName), concepts.prefixedName(concept).stream().toList(), concepts.synonyms(concept))
                .flatMap(List::stream)
                .filter(name -> after.concepts().candidates(name).size() != 1)
                .filter(name -> concepts.candidates(name).equals(List.of(concept)))
                .forEach(name -> add(FactKey.name(name), concept.value()));
        if (concepts.hasConceptTag(concept)
                && !concepts.namedByTag(shortName).equals(after.concepts().namedByTag(shortName))) {
            add(FactKey.tag(shortName), concept.value());
        }
    }

    private void findAncestors() {
        BitSet classes = changes.classesUnder(changes.nodesOfMissingAxioms()::get);
        needed.ifPresent(only -> classes.and(classesOf(only)));
        for (int node = 0; node < before.names().size() && isComplete(); node++) {
            if (classes.get(before.terms().classOf(node))) {
                int lower = node;
                Concepts.iri(before.names().get(node)).ifPresent(term -> findAncestors(term, lower));
            }
        }
    }

    private void findAncestors(Iri term, int node) {
        if (!after.knows(term) && !PlainNames.isTerm(term.value())) {
            add(FactKey.concept(term.value()), term.value());
        }
        Set<String> kept = after.matchedBy(term);
        steps += kept.size();
        before.terms().forEachAbove(node, above -> {
            steps++;
            String name = above < before.names().size() ? before.names().get(above) : term.value();
            if (!kept.contains("<" + name + ">") && !Axiom.isBlank(name) && !Vocabulary.isReserved(name)) {
                add(FactKey.concept(name), term.value());
            }
        });
    }

    /** Returns the classes of the terms that are in use, and those under a watched concept. */
    private BitSet classesOf(HistoryInUse only) {
        List<String> names = before.names();
        BitSet classes = changes.classesUnder(
                node -> node < names.size() && only.watchedConcepts().contains(names.get(node)));
        for (int node = 0; node < names.size(); node++) {
            if (only.isUsed(names.get(node))) {
                classes.set(before.terms().classOf(node));
            }
        }
        return classes;
    }

    private void findExchanged() {
        if (after.hasSwaps()) {
            after.names().stream()
                    .flatMap(name -> Concepts.iri(name).stream())
                    .filter(term -> after.answersExchanged(term) && !before.answersExchanged(term))
                    .forEach(term -> add(FactKey.ONE_WAY, term.value()));
        }
    }
}
