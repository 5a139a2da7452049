// SPDX-License-Identifier: Apache-2.0
/**
 * Semantic matching: reads ontologies with {@link OntologyReader}, compiles their axioms into a {@link Closure}, and
 * finds the tags that match a query.
 *
 * <p>Jena is used for parsing and for optional {@link Reasoning}; queries never call it. Tests compare tags, degrees,
 * distances and explanations with a slow oracle that evaluates property paths over the raw graph.
 */
@NullMarked
package io.tagbahn.semantics;

import org.jspecify.annotations.NullMarked;
