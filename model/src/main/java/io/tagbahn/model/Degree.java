// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

/**
 * How an advertised term relates to the requested one, best first. A statement has the degree of its weakest position.
 */
public enum Degree {
    /** The terms are identical or equivalent. */
    EXACT,
    /** The advertised term is narrower ("subsumes" in the literature). */
    SPECIALISES,
    /** The advertised term is broader ("plug-in"). */
    GENERALISES,
    /** One position of a statement is narrower and another is broader. */
    OVERLAP
}
