// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.TagPattern;
import java.util.Optional;

/**
 * A semantic query against the registered tags.
 *
 * @param subjects for a concept pattern, whether to also match statements by their subject
 * @param explain whether each match includes the axioms that led to it
 * @param limit maximum number of matches, best first; 1 to 100,000
 */
public record MatchQuery(TagPattern pattern, MatchMode mode, boolean subjects, boolean explain, int limit)
        implements HostQuery {

    public static final int LIMIT_DEFAULT = 10_000;
    public static final int LIMIT_MAX = 100_000;

    /** @throws InvalidArgument with field {@code limit} if the limit is out of range */
    public MatchQuery {
        if (limit < 1 || limit > LIMIT_MAX) {
            throw new InvalidArgument("limit", "must be between 1 and " + LIMIT_MAX + ", got " + limit);
        }
    }

    /** Returns a query for the pattern or anything narrower, with the default limit and no explanations. */
    public static MatchQuery of(TagPattern pattern) {
        return new MatchQuery(pattern, MatchMode.SPECIALISE, false, false, LIMIT_DEFAULT);
    }

    /**
     * Returns the {@linkplain #of default query} for a concept, given by IRI, {@code prefix:name} or short name, or for
     * a statement whose terms may be {@code *}.
     *
     * @throws InvalidArgument with field {@code pattern} if the text is malformed
     */
    public static MatchQuery parse(String pattern) {
        return of(TagPattern.parseQuery(pattern));
    }

    public MatchQuery withPattern(TagPattern other) {
        return new MatchQuery(other, mode, subjects, explain, limit);
    }

    public MatchQuery inMode(MatchMode other) {
        return new MatchQuery(pattern, other, subjects, explain, limit);
    }

    public MatchQuery withSubjects() {
        return new MatchQuery(pattern, mode, true, explain, limit);
    }

    public MatchQuery explained() {
        return new MatchQuery(pattern, mode, subjects, true, limit);
    }

    public MatchQuery limitedTo(int most) {
        return new MatchQuery(pattern, mode, subjects, explain, most);
    }

    /** Returns the diagnostic that marks a result with this many matches as possibly cut off by the limit. */
    public Optional<String> limitDiagnostic(int matches) {
        return matches < limit
                ? Optional.empty()
                : Optional.of("the result has reached its limit of " + limit + " tags, so more may match");
    }
}
