// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.matching;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Literal;
import io.tagbahn.model.Statement;
import io.tagbahn.semantics.internal.axioms.PlainNames;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.closure.Concepts;
import io.tagbahn.semantics.internal.closure.UnknownName;
import io.tagbahn.semantics.internal.description.DescriptionText;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.description.OwnedIri;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Abbreviates tags and patterns for people to read. {@link SpellingResolver} expands the labels again. */
public final class Spellings {

    static final String DATATYPE_MARK = "\"^^";

    private static final Pattern TERM = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"\\S*+|\\S++");

    private final Concepts concepts;

    public Spellings(Concepts concepts) {
        this.concepts = concepts;
    }

    /** Splits a text at the spaces outside of literals. */
    static List<String> terms(String text) {
        return TERM.matcher(text).results().map(MatchResult::group).toList();
    }

    /** Returns the IRI of a term in angle brackets. Empty for any other term, and for a relative IRI. */
    static Optional<Iri> bracketed(String term) {
        return term.startsWith("<") && term.endsWith(">")
                ? Concepts.iri(term.substring(1, term.length() - 1))
                : Optional.empty();
    }

    /** Returns the IRI that the author of a description wrote. Empty if that was a blank node or a relative IRI. */
    static Optional<Iri> original(Iri term) {
        return OwnedIri.isOwned(term) ? bracketed(written(term)) : Optional.of(term);
    }

    private static String written(Iri term) {
        return DescriptionText.withOriginalNames(term.ntriples());
    }

    /**
     * Returns the last segment of a term's original IRI. A node without one is named after its provider, as in
     * {@code _:acme.b0}.
     */
    static String shortName(Iri term) {
        Optional<Iri> original = original(term);
        if (original.isPresent()) {
            return Concepts.shortName(original.get());
        }
        String provider = OwnedIri.parse(term.value())
                .map(OwnedIri::originalProvider)
                .filter(iri -> !OwnedIri.isUnnamed(iri))
                .flatMap(Concepts::iri)
                .map(Concepts::shortName)
                .orElse("");
        String node = written(term);
        return node.startsWith("_:") && !provider.isEmpty()
                ? "_:" + provider + "." + node.substring("_:".length())
                : provider + node;
    }

    /** Returns the label of a term, a tag or a pattern. Plain names stay as they are. */
    public String label(String text) {
        List<String> terms = terms(text);
        if (terms.size() == 1) {
            return Concepts.iri(text).map(this::labelOfIri).orElseGet(() -> labelOfTerm(text));
        }
        return terms.size() == 3 && (text.startsWith("<") || text.startsWith("* "))
                ? terms.stream().map(this::labelOfTerm).collect(Collectors.joining(" "))
                : text;
    }

    private String labelOfTerm(String term) {
        int mark = term.lastIndexOf(DATATYPE_MARK);
        if (!term.startsWith("\"") || mark < 1) {
            return bracketed(term).map(this::labelOfIri).orElse(term);
        }
        String lexical = term.substring(1, mark);
        if (Literal.parseUnquoted(lexical).map(Literal::ntriples).equals(Optional.of(term))) {
            return lexical;
        }
        int datatype = mark + DATATYPE_MARK.length();
        return bracketed(term.substring(datatype))
                .flatMap(Spellings::standardName)
                .map(name -> term.substring(0, datatype) + name)
                .orElse(term);
    }

    private String labelOfIri(Iri term) {
        if (term.equals(Statement.RDF_TYPE)) {
            return "a";
        }
        String name = shortName(term);
        return original(term)
                .map(original -> standardName(original)
                        .or(() -> Optional.of(name).filter(word -> !meansOther(word, original)))
                        .or(() -> concepts.prefixedName(original))
                        .orElseGet(term::ntriples))
                .orElse(name);
    }

    private static Optional<String> standardName(Iri term) {
        return Facts.STANDARD_PREFIXES.entrySet().stream()
                .filter(prefix -> prefix.getValue().equals(Vocabulary.namespace(term.value())))
                .map(prefix -> prefix.getKey() + ":" + Concepts.shortName(term))
                .findFirst();
    }

    private boolean meansOther(String word, Iri term) {
        if (List.of("", "a", "*", ".").contains(word)
                || Literal.parseUnquoted(word).isPresent()) {
            return true;
        }
        try {
            // A taxonomy gives each plain name a URN, which users know only by that name.
            return !PlainNames.isTerm(term.value()) && !concepts.term(word).equals(term);
        } catch (InvalidArgument e) {
            return !UnknownName.caused(e);
        }
    }
}
