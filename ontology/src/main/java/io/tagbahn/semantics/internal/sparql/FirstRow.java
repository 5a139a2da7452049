// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import java.util.List;
import org.apache.jena.graph.Node;
import org.jspecify.annotations.Nullable;

/**
 * The row that places a provider.
 *
 * @param rank equal for providers that tie
 * @param columns the values of the query's columns
 */
public record FirstRow(int rank, List<@Nullable Node> columns) {}
