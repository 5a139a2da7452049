// SPDX-License-Identifier: Apache-2.0
/**
 * Runs SPARQL queries within limits and without access to classes or the network, for a node's endpoint and for
 * selectors.
 */
@NullMarked
package io.tagbahn.semantics.internal.sparql;

import org.jspecify.annotations.NullMarked;
