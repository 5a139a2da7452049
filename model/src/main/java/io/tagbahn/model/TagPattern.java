// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The pattern of a semantic query: a concept, or a statement with optional wildcards. */
public sealed interface TagPattern
        permits TagPattern.Concept, TagPattern.Name, TagPattern.Shape, TagPattern.NamedShape {

    /** Matches tags that advertise a concept: the IRI itself, or a statement {@code S a C}. */
    record Concept(Iri concept) implements TagPattern {

        @Override
        public String spelling() {
            return concept.spelling();
        }
    }

    /** A concept given by its short name, such as {@code payment}. The loaded ontologies resolve it for each query. */
    record Name(String name) implements TagPattern {

        /** @throws InvalidArgument with field {@code pattern} if the text is an IRI, a statement or not one word */
        public Name {
            if (!TagText.isShortName(name)) {
                throw new InvalidArgument("pattern", "a short name must be one word of at most 255 characters");
            }
        }

        @Override
        public String spelling() {
            return name;
        }
    }

    /** Matches statements. An empty term is the wildcard {@code *}. At least one term must be present. */
    record Shape(Optional<Iri> subject, Optional<Iri> predicate, Optional<Term> object) implements TagPattern {

        /** @throws InvalidArgument with field {@code pattern} if all terms are wildcards */
        public Shape {
            if (subject.isEmpty() && predicate.isEmpty() && object.isEmpty()) {
                throw new InvalidArgument("pattern", "* * * matches everything; use serviceNames to list all tags");
            }
        }

        @Override
        public String spelling() {
            return subject.map(Iri::ntriples).orElse("*")
                    + " "
                    + predicate.map(Iri::ntriples).orElse("*")
                    + " "
                    + object.map(Term::ntriples).orElse("*");
        }
    }

    /**
     * A statement pattern with short or prefixed names, such as {@code payment accepts *}. The loaded ontologies resolve
     * it for each query. Each term is a name, {@code *}, or in N-Triples syntax. The object may also be a number or a boolean
     * without quotes.
     */
    record NamedShape(String subject, String predicate, String object) implements TagPattern {

        /** @throws InvalidArgument with field {@code pattern} if a term is invalid, or none is a name */
        public NamedShape {
            TagText.checkNamed(List.of(subject, predicate, object));
        }

        /** Returns the pattern that a text spells, or empty if it is anything else. */
        public static Optional<NamedShape> of(String text) {
            return TagText.namedShape(text);
        }

        /** Returns the pattern with each name replaced by its IRI. */
        public TagPattern resolved(Function<String, Iri> names) {
            return TagText.resolved(List.of(subject, predicate, object), names);
        }

        @Override
        public String spelling() {
            return subject + " " + predicate + " " + object;
        }
    }

    /** Returns the canonical form. {@link #parseQuery} turns it into an equal pattern. */
    String spelling();

    /**
     * Parses a concept IRI, with or without angle brackets, or a statement whose terms may be {@code *}. {@code * a C}
     * is the concept C.
     *
     * @throws InvalidArgument with field {@code pattern} if the text is not a valid pattern
     */
    static TagPattern parse(String text) {
        return TagText.pattern(text);
    }

    /**
     * Like {@link #parse}, but also accepts short names, alone or in a statement.
     *
     * @throws InvalidArgument with field {@code pattern} if the text is not a valid pattern
     */
    static TagPattern parseQuery(String text) {
        return TagText.isShortName(text)
                ? new Name(text)
                : NamedShape.of(text).map(TagPattern.class::cast).orElseGet(() -> parse(text));
    }
}
