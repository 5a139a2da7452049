// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import io.tagbahn.semantics.internal.axioms.Axiom;
import java.util.List;
import java.util.Set;

/**
 * What a run of the reasoner adds to a closure.
 *
 * @param axioms the conclusions that no document states
 * @param diagnostics what every answer should say about the run
 * @param concludedPredicates those of the facts that the rules conclude, which no query matches
 */
public record Derivation(List<Axiom> axioms, List<String> diagnostics, Set<String> concludedPredicates) {

    public static final Derivation NONE = new Derivation(List.of(), List.of(), Set.of());
}
