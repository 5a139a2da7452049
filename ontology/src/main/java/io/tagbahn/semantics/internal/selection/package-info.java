// SPDX-License-Identifier: Apache-2.0
/**
 * Runs a selector over the graph that a reasoner has concluded, and ranks the providers.
 *
 * <p>Start with {@code FactGraph.select}, which returns {@code Providers}. {@code RowStore} decides which queries keep
 * their rows, and {@code TermChecks} warns about likely mistakes. Where the hosts of one provider make different
 * statements, {@code DisputeFinder} detects the disagreement, and {@code HostViews} gives each host its own view. All
 * that this package knows about the reasoner is in {@code Premises}.
 */
@NullMarked
package io.tagbahn.semantics.internal.selection;

import org.jspecify.annotations.NullMarked;
