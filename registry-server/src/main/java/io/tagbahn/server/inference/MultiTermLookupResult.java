// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.model.QueryResult;
import java.util.Set;

/**
 * The result of a query over several terms.
 *
 * @param nodes the nodes that supplied the result
 * @param bytes an upper bound on its encoded size
 */
public record MultiTermLookupResult(QueryResult result, Set<String> nodes, long bytes) {}
