// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.description;

import io.tagbahn.model.Iri;
import io.tagbahn.model.Statement;
import java.util.Collection;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The statements of a description before they are encoded, in the terms of {@link SourceTerms}. The provider is {@link
 * DescriptionEncoder#BASE}, whatever its name.
 *
 * @param axioms the statements that the tags leave out
 */
public record SourceStatements(List<Statement> facts, List<Statement> axioms) {

    static SourceStatements of(Iri provider, Collection<Statement> facts, Collection<Statement> axioms) {
        UnaryOperator<Statement> rename = statement -> new Statement(
                statement.subject().equals(provider) ? SourceTerms.BASE : statement.subject(),
                statement.predicate(),
                statement.object().equals(provider) ? SourceTerms.BASE : statement.object());
        return new SourceStatements(
                facts.stream().map(rename).toList(), axioms.stream().map(rename).toList());
    }

    /** Returns whether only the description can refer to a term: the provider, a blank node or a relative IRI. */
    public static boolean isLocal(String term) {
        return SourceTerms.isLocal(new Iri(term));
    }

    /** Returns a term as the description's author would recognize it. */
    public static String shown(String term) {
        return SourceTerms.shown(new Iri(term));
    }

    /** Returns a document from which the encoder gets the same statements. */
    public String turtle() {
        return Stream.concat(facts.stream(), axioms.stream())
                .map(statement -> statement.spelling() + " .\n")
                .collect(Collectors.joining());
    }
}
