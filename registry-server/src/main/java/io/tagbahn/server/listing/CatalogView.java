// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.listing;

import io.tagbahn.model.CatalogDigests;
import io.tagbahn.model.TokenLimits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The part of the catalog that a reader gets.
 *
 * @param allowsPartial whether the reader takes marked pages while data is missing, instead of a refusal
 * @param isVisible tests the plain spelling of an entry
 * @param filter empty if nothing is hidden
 * @param layoutMask what nodes before 0.6.0 mix into a position to tell filters apart
 */
public record CatalogView(
        boolean allowsPartial, Predicate<String> isVisible, Optional<Filter> filter, long layoutMask) {

    public static final CatalogView COMPLETE = new CatalogView(false, entry -> true, Optional.empty(), 0);
    public static final CatalogView UNFILTERED = new CatalogView(true, entry -> true, Optional.empty(), 0);

    /** A change of the ontologies can change the filter, but does not end a poll. */
    private static final Duration FILTERED_WAIT_MAX = Duration.ofSeconds(2);

    /**
     * Everything that decides which entries are visible. Views with equal filters show the same entries.
     *
     * @param ontologyVersion empty if the limits do not depend on the ontologies
     */
    public record Filter(List<TokenLimits> limits, Optional<String> ontologyVersion) {}

    /** Returns the view of a limited token. */
    public static CatalogView filtered(
            Predicate<String> isVisible, String tokenId, List<TokenLimits> limits, String ontologyVersion) {
        boolean dependsOnConcepts = limits.stream().anyMatch(TokenLimits::isOfTags);
        Filter filter = new Filter(limits, dependsOnConcepts ? Optional.of(ontologyVersion) : Optional.empty());
        long layoutMask = ((long) (tokenId + " " + ontologyVersion).hashCode() << 1) | 1;
        return new CatalogView(true, isVisible, Optional.of(filter), layoutMask);
    }

    public boolean isFiltered() {
        return filter.isPresent();
    }

    public Duration limitWait(Duration wait) {
        return isFiltered() && wait.compareTo(FILTERED_WAIT_MAX) > 0 ? FILTERED_WAIT_MAX : wait;
    }

    /** Identifies the filter in a {@link CatalogToken}. */
    long filterHash() {
        return filter.map(Filter::toString).map(CatalogDigests::hash).orElse(0L);
    }
}
