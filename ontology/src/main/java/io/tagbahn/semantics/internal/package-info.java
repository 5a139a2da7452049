// SPDX-License-Identifier: Apache-2.0
/**
 * The engine behind {@code io.tagbahn.semantics}. It is not part of the API.
 *
 * <p>Each subpackage has one job, and names the classes to read first. A package uses only those that are listed after
 * it:
 *
 * <ol>
 *   <li>{@code ranking} has the steps of a selection, from the hosts and a selector to the ranked providers.
 *   <li>{@code matching} finds the tags that match a query. {@code impact} finds what a change would do to the callers'
 *       selections.
 *   <li>{@code reasoning} runs Jena's reasoners. {@code parsing} reads documents.
 *   <li>{@code selection} runs a selector over the reasoner's graph.
 *   <li>{@code closure} knows which terms are narrower than which.
 *   <li>{@code query} compiles the query of a selector. {@code shapes} checks descriptions against SHACL shapes.
 *   <li>{@code sparql} runs any query within limits.
 *   <li>{@code axioms} reads what an ontology states.
 *   <li>{@code view} gives each host its own part of a graph. {@code rules} analyses rules.
 *   <li>{@code local} has the data structures for incremental changes.
 *   <li>{@code description} turns a provider's RDF document into tags.
 *   <li>{@code syntax} checks and repairs RDF's syntaxes.
 *   <li>{@code limits} accounts for memory, time and stack.
 * </ol>
 *
 * <p>On a first reading, skip the package {@code syntax} and the classes whose names end in {@code Cost} or
 * {@code Lint}. They deal with malformed, oversized or mistaken documents.
 */
@NullMarked
package io.tagbahn.semantics.internal;

import org.jspecify.annotations.NullMarked;
