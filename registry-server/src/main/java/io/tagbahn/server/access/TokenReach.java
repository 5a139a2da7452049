// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.access;

import io.tagbahn.model.Iri;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPattern;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.semantics.Closure;

/**
 * What the limits of a token come to in the light of the ontologies.
 *
 * <p>A statement is judged by what it advertises: its subject; and its object too where the predicate answers for one whose
 * subject and object have changed places. {@code S a C} advertises C, as a kind of S: it is judged by C, and S has to be
 * above C or be held itself, so that nothing else is found by its name.
 */
final class TokenReach {

    /** Above everything, whatever ontologies say. */
    private static final Iri ANYTHING = new Iri("http://www.w3.org/2002/07/owl#Thing");

    private static final String URN = "urn:";

    private final TokenLimits limits;
    private final Closure closure;

    TokenReach(TokenLimits limits, Closure closure) {
        this.limits = limits;
        this.closure = closure;
    }

    static boolean holdsName(TokenLimits limits, String name) {
        return limits.names().contains(name) || limits.namePrefixes().stream().anyMatch(name::startsWith);
    }

    /** Whether a tag is among what the limits name. */
    boolean holds(Tag tag) {
        if (tag instanceof ServiceName name) {
            return holdsName(limits, name.value()) || beginsOne(name.value());
        } else if (tag instanceof Iri iri) {
            return holdsTerm(iri);
        }
        Statement statement = (Statement) tag;
        return holdsStatement(statement);
    }

    /** Whether a tag may be looked up: as a name too, where it is one with a colon. */
    boolean reads(Tag tag) {
        return holds(tag)
                || limits.names().contains(tag.spelling())
                || (isLikeAName(tag) && holdsName(limits, tag.spelling()));
    }

    /** Whether it is a plain name, or an IRI by nothing but a colon, as {@code payments:v1} is. */
    static boolean isLikeAName(Tag tag) {
        return tag instanceof ServiceName
                || (tag instanceof Iri iri
                        && !iri.value().contains("://")
                        && !iri.value().regionMatches(true, 0, URN, 0, URN.length()));
    }

    /** Whether all that a query may find is among what the limits name. */
    boolean holds(TagPattern pattern) {
        if (pattern instanceof TagPattern.Concept concept) {
            return holdsTerm(concept.concept());
        }
        TagPattern.Shape shape = (TagPattern.Shape) pattern;
        return shape.subject().filter(this::holdsTerm).isPresent();
    }

    /** A prefix of its spelling stands for its subject; for its object only where it reaches into that. */
    private boolean holdsStatement(Statement statement) {
        String spelling = statement.spelling();
        Iri subject = statement.subject();
        boolean holdsSubject = beginsOne(spelling) || holdsTerm(subject);
        if (!(statement.object() instanceof Iri object)) {
            return holdsSubject;
        }
        int objectAt = spelling.lastIndexOf('<') + 1;
        boolean holdsObject = holdsTerm(object)
                || limits.tagPrefixes().stream()
                        .anyMatch(prefix -> prefix.length() > objectAt && spelling.startsWith(prefix));
        if (statement.predicate().equals(Statement.RDF_TYPE)) {
            return holdsObject && (holdsSubject || subject.equals(ANYTHING) || closure.isUnder(object, subject));
        }
        return holdsSubject && (holdsObject || !closure.answersExchanged(statement.predicate()));
    }

    private boolean holdsTerm(Iri term) {
        for (Iri concept : limits.concepts()) {
            if (closure.isUnder(term, concept)) {
                return true;
            }
        }
        return beginsOne(term.value());
    }

    private boolean beginsOne(String text) {
        for (String prefix : limits.tagPrefixes()) {
            if (text.startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }
}
