// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cache;

import io.tagbahn.model.Iri;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPattern;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.closure.TermClosure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Relates changed tags to the semantic queries that they may affect: a tag that matches a query shares a topic with it.
 * The topic of an exact lookup is its entry.
 *
 * <p>A query has the topics of one of its terms, because every matching tag has a term that is narrower or broader than
 * that one.
 */
public final class Topics {
    private static final String NARROWER_THAN = "narrower than ";
    private static final String MENTIONS = "mentions ";

    /** The topic of a pattern that has no IRI. */
    private static final String ANY_TAG = "any tag";

    private Topics() {}

    public static Set<String> of(MatchQuery query, TermClosure closure) {
        Set<String> topics = new HashSet<>();
        for (TagPattern pattern : closure.concepts().resolveOrNothing(query.pattern())) {
            Optional<Iri> term = term(pattern);
            if (term.isEmpty()) {
                return Set.of(ANY_TAG);
            }
            if (query.mode() != MatchMode.COVER) {
                topics.add(NARROWER_THAN + term.get().ntriples());
            }
            if (query.mode() != MatchMode.SPECIALISE) {
                closure.termsAnswered(term.get()).forEach(broader -> topics.add(MENTIONS + broader));
            }
        }
        return Collections.unmodifiableSet(topics);
    }

    public static List<String> of(Tag tag, TermClosure closure) {
        List<String> topics = new ArrayList<>(List.of(ANY_TAG));
        addTopics(tag, closure, topics);
        closure.plainNames().terms(tag.spelling()).forEach(term -> addTopics(term, closure, topics));
        return topics;
    }

    private static void addTopics(Tag tag, TermClosure closure, List<String> topics) {
        closure.termsAnswered(tag).forEach(term -> topics.add(NARROWER_THAN + term));
        TermClosure.termsOf(tag).forEach(term -> topics.add(MENTIONS + term));
    }

    /** Picks one term of the pattern that every matching tag must match. */
    private static Optional<Iri> term(TagPattern pattern) {
        if (pattern instanceof TagPattern.Concept concept) {
            return Optional.of(concept.concept());
        }
        if (pattern instanceof TagPattern.Shape shape) {
            return shape.object()
                    .filter(Iri.class::isInstance)
                    .map(Iri.class::cast)
                    .or(shape::subject)
                    .or(shape::predicate);
        }
        return Optional.empty();
    }
}
