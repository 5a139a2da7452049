// SPDX-License-Identifier: Apache-2.0
/**
 * The data structures for incremental reasoning. A change of a description costs time only in proportion to its own
 * size, and readers keep a consistent version.
 */
@NullMarked
package io.tagbahn.semantics.internal.local;

import org.jspecify.annotations.NullMarked;
