// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.model.Iri;
import io.tagbahn.model.Match;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.description.Facts;
import io.tagbahn.semantics.description.OwnedIri;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The tags that a reasoner has read as facts, for the explanations of a {@link Closure}. Immutable. */
final class TagFacts {

    /** The most tags about one subject that an explanation shows. */
    static final int SHOWN_MAX = 20;

    private final String[] spellings;
    private final List<String> incomplete;

    /** @param sorted canonical spellings in their natural order, so that those with the same subject are adjacent */
    TagFacts(List<String> sorted, List<String> incomplete) {
        this.incomplete = incomplete;
        this.spellings = sorted.toArray(String[]::new);
    }

    /** Returns messages about the descriptions that the reasoner has left out. */
    List<String> incomplete() {
        return incomplete;
    }

    boolean contains(String spelling) {
        return Arrays.binarySearch(spellings, spelling) >= 0
                || Arrays.binarySearch(spellings, spelling.replace(Statement.RDF_TYPE.value(), Facts.TYPE.value()))
                        >= 0;
    }

    /** Returns the tags about a subject, and then those about the nodes that its description refers to, as steps of an explanation. */
    List<String> stepsAbout(String subject) {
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
        String prefix = "<" + subject + "> ";
        int next = -Arrays.binarySearch(spellings, prefix) - 1;
        while (next < spellings.length && facts.size() < SHOWN_MAX && spellings[next].startsWith(prefix)) {
            facts.add(spellings[next++]);
        }
    }
}
