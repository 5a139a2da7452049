// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.semantics.internal.closure.ConceptHistory.LastMeaning;
import io.tagbahn.semantics.internal.closure.TermClosure;
import java.util.List;
import java.util.Optional;

/**
 * The ontology version after which a query's terms keep their meaning. If a later version makes a term unknown or
 * ambiguous, the query goes on using the term's last meaning.
 */
public record MeaningSince(long version) {

    /** For a lookup, whose terms mean what they mean now. */
    public static final MeaningSince NOW = new MeaningSince(Long.MAX_VALUE);

    /** For a watch whose terms had lost no meaning when it began. */
    public static final MeaningSince EVER = new MeaningSince(0);

    /** Returns the value for a watch that begins now. It keeps none of the meanings that its terms have already lost. */
    public static MeaningSince beginning(List<String> terms, TermClosure closure) {
        return new MeaningSince(terms.stream()
                .flatMap(term -> closure.history().lastMeaning(term, closure).stream())
                .mapToLong(LastMeaning::until)
                .max()
                .orElse(EVER.version));
    }

    /** Returns the last meaning of a term, if the query keeps it. */
    public Optional<LastMeaning> kept(String term, TermClosure closure) {
        return equals(NOW)
                ? Optional.empty()
                : closure.history().lastMeaning(term, closure).filter(last -> last.until() > version);
    }
}
