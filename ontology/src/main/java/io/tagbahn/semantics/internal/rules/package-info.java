// SPDX-License-Identifier: Apache-2.0
/** Static analysis of Jena rules: which are the standard ones, and which predicates the others read and conclude. */
@NullMarked
package io.tagbahn.semantics.internal.rules;

import org.jspecify.annotations.NullMarked;
