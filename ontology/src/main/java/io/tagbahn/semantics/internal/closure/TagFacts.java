// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import io.tagbahn.model.Iri;
import io.tagbahn.model.Match;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.internal.axioms.TagTriples;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.local.PersistentMap;
import io.tagbahn.semantics.internal.view.CanonicalTerms;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.jena.graph.Triple;
import org.apache.jena.riot.out.NodeFmtLib;

/** The tags that a reasoner has read as facts, for the explanations of a {@link TermClosure}. Immutable. */
public final class TagFacts {

    /** The most tags about one subject that an explanation shows. */
    static final int SHOWN_MAX = 20;

    private final List<String> shared;
    private final PersistentMap<String, List<String>> byDescription;
    private final List<String> incomplete;

    /**
     * All lists of facts have canonical spellings in their natural order, so that those with the same subject are
     * adjacent.
     *
     * @param shared the facts that are not listed by description
     */
    public TagFacts(List<String> shared, PersistentMap<String, List<String>> byDescription, List<String> incomplete) {
        this.shared = List.copyOf(shared);
        this.byDescription = byDescription;
        this.incomplete = incomplete;
    }

    /** Returns facts in which each of these descriptions has exactly the given ones, which may be none. */
    public TagFacts with(Map<String, List<String>> replacements, List<String> newIncomplete) {
        PersistentMap.Editor<String, List<String>> next = byDescription.edit();
        replacements.forEach((description, facts) -> next.putOrRemove(description, List.copyOf(facts), List::isEmpty));
        return new TagFacts(shared, next.build(), newIncomplete);
    }

    /** Returns the list that has the facts with the same subject as this one. */
    private List<String> listFor(String fact) {
        return OwnedIri.subjectOf(fact)
                .map(subject -> byDescription.getOrDefault(subject.description(), shared))
                .orElse(shared);
    }

    /** Returns messages about the descriptions that the reasoner has left out. */
    public List<String> incomplete() {
        return incomplete;
    }

    public boolean contains(String spelling) {
        List<String> spellings = listFor(spelling);
        return Collections.binarySearch(spellings, spelling) >= 0
                || Collections.binarySearch(spellings, spelling.replace(Statement.RDF_TYPE.value(), Facts.TYPE.value()))
                        >= 0;
    }

    /** Returns whether a tag has a literal with the value of this triple's, however it is spelled. */
    public boolean containsValue(Triple fact) {
        String prefix = NodeFmtLib.strNodesNT(fact.getSubject(), fact.getPredicate()) + " \"";
        return startingWith(prefix)
                .map(TagTriples::tripleOf)
                .map(CanonicalTerms::of)
                .anyMatch(fact::equals);
    }

    /**
     * Returns the tags about a subject, and then those about the nodes that its description refers to, as steps of an
     * explanation.
     */
    public List<String> stepsAbout(String subject) {
        List<String> facts = new ArrayList<>();
        Set<String> seen = new HashSet<>(Set.of(subject));
        addAbout(subject, facts);
        for (int i = 0; i < facts.size(); i++) {
            if (OwnedIri.subjectOf(facts.get(i)).isPresent()
                    && ((Statement) Tag.parse(facts.get(i))).object() instanceof Iri object
                    && seen.add(object.value())) {
                addAbout(object.value(), facts);
            }
        }
        return facts.stream().map(spelling -> spelling + Match.TAG).toList();
    }

    private void addAbout(String subject, List<String> facts) {
        startingWith("<" + subject + "> ").limit(SHOWN_MAX - facts.size()).forEach(facts::add);
    }

    private Stream<String> startingWith(String prefix) {
        List<String> spellings = listFor(prefix);
        return spellings.subList(-Collections.binarySearch(spellings, prefix) - 1, spellings.size()).stream()
                .takeWhile(spelling -> spelling.startsWith(prefix));
    }
}
