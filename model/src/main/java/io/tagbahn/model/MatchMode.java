// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.Locale;

/** Selects the degrees that a query accepts. */
public enum MatchMode {
    /** {@link Degree#EXACT} and {@link Degree#SPECIALISES}: the requested concept or a narrower one. */
    SPECIALISE,
    /** {@link Degree#EXACT} and {@link Degree#GENERALISES}: the requested concept or a broader one. */
    COVER,
    /** All degrees, best first. */
    ANY;

    /**
     * Returns the mode with this name, in upper or lower case.
     *
     * @throws InvalidArgument with field {@code mode} if there is none
     */
    public static MatchMode parse(String text) {
        try {
            return text.equalsIgnoreCase("specialize") ? SPECIALISE : valueOf(text.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw new InvalidArgument("mode", "must be one of specialise, cover, any, got '" + text + "'");
        }
    }

    public boolean accepts(Degree degree) {
        return switch (this) {
            case SPECIALISE -> degree == Degree.EXACT || degree == Degree.SPECIALISES;
            case COVER -> degree == Degree.EXACT || degree == Degree.GENERALISES;
            case ANY -> true;
        };
    }
}
