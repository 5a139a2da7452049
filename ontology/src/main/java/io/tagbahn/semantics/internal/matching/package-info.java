// SPDX-License-Identifier: Apache-2.0
/**
 * Finds the registered tags that match a query by concept, and explains each match.
 *
 * <p>{@code TagIndex} answers a {@code MatchQuery}. {@code IndexSearch} runs the query on each segment of the index,
 * and {@code Explanation} lists the axioms of a match. {@code Reasons} and {@code Spellings} write results for people,
 * and {@code SpellingResolver} reads what they have typed.
 *
 * <p>A search reads only the closure and the index. Tests compare tags, degrees, distances and explanations with a slow
 * oracle that evaluates property paths over the raw graph.
 */
@NullMarked
package io.tagbahn.semantics.internal.matching;

import org.jspecify.annotations.NullMarked;
