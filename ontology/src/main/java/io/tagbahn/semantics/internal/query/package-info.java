// SPDX-License-Identifier: Apache-2.0
/**
 * Compiles the SPARQL query of a selector, and runs it for one set of values.
 *
 * <p>Start with {@code ProviderQuery}. {@code SelectorAlgebra} compiles its text, and {@code QueriedGraph} runs the
 * result. {@code StoredRows} keeps the rows that are the same for all values, and {@code RowSteps} is what remains for
 * a call.
 */
@NullMarked
package io.tagbahn.semantics.internal.query;

import org.jspecify.annotations.NullMarked;
