// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.listing;

import io.tagbahn.server.cluster.read.CatalogReader;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The part of the catalog that a reader gets.
 *
 * @param allowsPartial whether the reader takes marked pages during a recovery, instead of a refusal
 * @param isVisible tests the plain spelling of an entry
 * @param filterVersion changes whenever {@code isVisible} may judge an entry differently; 0 if nothing is hidden
 */
public record CatalogView(boolean allowsPartial, Predicate<String> isVisible, long filterVersion) {

    public static final CatalogView COMPLETE = new CatalogView(false, entry -> true, 0);
    public static final CatalogView UNFILTERED = new CatalogView(true, entry -> true, 0);

    /** A change of the ontologies can change the filter, but does not end a poll. */
    private static final Duration FILTERED_WAIT_MAX = Duration.ofSeconds(2);

    /** Returns the view of a limited token. The ontologies decide which tags are within its limits. */
    public static CatalogView filtered(Predicate<String> isVisible, String tokenId, String ontologyVersion) {
        return new CatalogView(true, isVisible, ((long) (tokenId + " " + ontologyVersion).hashCode() << 1) | 1);
    }

    public boolean isFiltered() {
        return filterVersion != 0;
    }

    public Duration limitWait(Duration wait) {
        return isFiltered() && wait.compareTo(FILTERED_WAIT_MAX) > 0 ? FILTERED_WAIT_MAX : wait;
    }

    /** Encodes a token that only a view with the same filter can resume. Any other view starts over. */
    String encode(CatalogToken token) {
        return toggleFilter(token).encode();
    }

    Optional<CatalogToken> parse(String text) {
        return CatalogToken.parse(text).map(this::toggleFilter);
    }

    private CatalogToken toggleFilter(CatalogToken token) {
        CatalogReader.Position position = token.position();
        return new CatalogToken(
                new CatalogReader.Position(position.layout() ^ filterVersion, position.nodes()), token.after());
    }
}
