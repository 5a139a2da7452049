// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.Locale;

/** The order of the instances in the result of an {@link InstanceQuery}. */
public enum Rank {
    /** By prefer terms met, then by weakest degree, total distance, nearness and id. */
    DEFAULT,
    /** By {@linkplain RankedInstance#score score}, and in the default order among equal scores. */
    RELEVANCE;

    /**
     * Returns the rank with this name, in upper or lower case.
     *
     * @throws InvalidArgument with field {@code rank} if there is none
     */
    public static Rank parse(String text) {
        try {
            return valueOf(text.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw new InvalidArgument("rank", "must be one of default, relevance, got '" + text + "'");
        }
    }
}
