// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import io.tagbahn.semantics.internal.axioms.Axiom;
import io.tagbahn.semantics.internal.axioms.AxiomKind;
import io.tagbahn.semantics.internal.axioms.ConceptNotes;
import io.tagbahn.semantics.internal.axioms.PlainNames;
import io.tagbahn.semantics.internal.axioms.StatedAxioms;
import io.tagbahn.semantics.internal.axioms.TermSuggester;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.syntax.ParseMeter;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Estimates the peak memory that one document adds to compiling and checking a {@link TermClosure}. */
public final class ClosureCost {

    /** An axiom's places in the lists, and its edges in both directions. */
    private static final long AXIOM_BYTES = 70;

    /** A copy of an axiom whose blank nodes are renamed. */
    private static final long BLANK_AXIOM_BYTES = 130;

    /** A term's number, its class, and its places in the arrays of the hierarchy and the tag index. */
    private static final long TERM_BYTES = 150;

    /** An entry in a hash table, or a short list. */
    private static final long ENTRY_BYTES = 50;

    /** A concept, name or synonym with its entries in the indexes, without the characters. */
    private static final long NAME_BYTES = 300;

    /** A term of schema.org with the other scheme, and its equivalence, without the characters. */
    private static final long ALIAS_BYTES = TERM_BYTES + 2 * AXIOM_BYTES + 3 * ENTRY_BYTES;

    /** A string's two objects, without its characters. */
    private static final long STRING_BYTES = 44;

    private ClosureCost() {}

    public static long bytes(StatedAxioms stated, ConceptNotes notes, ParseMeter meter) {
        long bytes = hierarchyBytes(stated.axioms(), meter);
        for (String subject : stated.subjects()) {
            bytes += ENTRY_BYTES
                    + (PlainNames.isTerm(subject) ? 0L : (long) Long.BYTES * TermSuggester.entries(subject));
        }
        for (String concept : notes.concepts()) {
            bytes += NAME_BYTES
                    + 2L * (concept.length() - Vocabulary.namespace(concept).length());
        }
        for (List<String> synonyms : notes.synonyms().values()) {
            bytes += synonyms.stream()
                    .mapToLong(text -> NAME_BYTES / 2 + 2L * text.length())
                    .sum();
        }
        for (Map<String, Set<String>> pairs : List.of(stated.domains(), stated.ranges())) {
            bytes += pairs.values().stream()
                    .mapToLong(classes -> ENTRY_BYTES * (4 + classes.size()))
                    .sum();
        }
        return bytes
                + NAME_BYTES
                        * (2L * notes.prefixes().size() + notes.deprecated().size());
    }

    /** Estimates the memory of what a closure is compiled from, which is kept for the next one. */
    public static long sourceBytes(StatedAxioms stated, ConceptNotes notes) {
        long bytes = textBytes(stated.subjects())
                + ENTRY_BYTES * notes.concepts().size()
                + textBytes(notes.labels().values());
        for (Axiom axiom : stated.axioms()) {
            bytes += ENTRY_BYTES;
            for (String term : List.of(axiom.subject(), axiom.object())) {
                bytes += stated.subjects().contains(term) ? 0 : STRING_BYTES + term.length();
            }
        }
        for (Map<String, List<String>> texts : List.of(notes.synonyms(), notes.otherLabels())) {
            bytes += texts.values().stream().mapToLong(ClosureCost::textBytes).sum();
        }
        for (Map<String, Set<String>> pairs : List.of(stated.domains(), stated.ranges(), stated.disjoint())) {
            bytes += pairs.values().stream().mapToLong(ClosureCost::textBytes).sum();
        }
        return bytes;
    }

    private static long textBytes(Collection<String> texts) {
        return texts.stream()
                .mapToLong(text -> ENTRY_BYTES + STRING_BYTES + text.length())
                .sum();
    }

    private static long hierarchyBytes(List<Axiom> axioms, ParseMeter meter) {
        long bytes = 0;
        Set<String> terms = new HashSet<>();
        for (Axiom axiom : axioms) {
            // An equivalence has an edge in each direction.
            bytes += axiom.kind().effect() == AxiomKind.Effect.EQUAL ? 2 * AXIOM_BYTES : AXIOM_BYTES;
            bytes += Axiom.isBlank(axiom.subject()) || Axiom.isBlank(axiom.object()) ? BLANK_AXIOM_BYTES : 0;
            for (String term : List.of(axiom.subject(), axiom.object())) {
                if (terms.add(term)) {
                    meter.require(ENTRY_BYTES * terms.size());
                    bytes += TERM_BYTES + (PlainNames.isTerm(term) ? NAME_BYTES + term.length() : 0);
                    bytes += Facts.isOfSchemaOrg(term) ? ALIAS_BYTES + term.length() : 0;
                }
            }
        }
        return bytes;
    }
}
