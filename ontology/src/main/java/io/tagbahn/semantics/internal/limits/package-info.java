// SPDX-License-Identifier: Apache-2.0
/**
 * The resources that work with Jena needs: a budget of memory, a measure of CPU time, and a large stack.
 *
 * <p>{@code Gzip} decompresses within such a budget, and {@code Jena} initializes the library on first use.
 */
@NullMarked
package io.tagbahn.semantics.internal.limits;

import org.jspecify.annotations.NullMarked;
