// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

/** Selects the degrees that a query accepts. */
public enum MatchMode {
    /** {@link Degree#EXACT} and {@link Degree#SPECIALISES}: the requested concept or a narrower one. */
    SPECIALISE,
    /** {@link Degree#EXACT} and {@link Degree#GENERALISES}: the requested concept or a broader one. */
    COVER,
    /** All degrees, best first. */
    ANY;

    public boolean accepts(Degree degree) {
        return switch (this) {
            case SPECIALISE -> degree == Degree.EXACT || degree == Degree.SPECIALISES;
            case COVER -> degree == Degree.EXACT || degree == Degree.GENERALISES;
            case ANY -> true;
        };
    }
}
