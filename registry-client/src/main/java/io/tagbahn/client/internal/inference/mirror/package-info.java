// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps the client's mirror of the registry up to date: the ontologies, the tags, what the reasoner concludes from
 * them, and their hosts.
 *
 * <ol>
 *   <li>{@code CatalogMirror} reads the entries of one namespace, and then their changes. An {@code OntologySource}
 *       supplies the ontologies; {@code OntologyMirror} is the one that follows the registry's.
 *   <li>{@code NamespaceTags} indexes the entries under the ontologies. If a reasoner reads the tags,
 *       {@code ReasonerRuns} runs it in the background, and the index moves to its conclusions when the run ends.
 *       {@code FactDemand} decides which facts a run reads, and {@code SelectorEvaluator} runs queries on the graph
 *       that it keeps.
 *   <li>{@code TagHosts} fetches the hosts of some tags once, and {@code HostWatches} follows them.
 * </ol>
 *
 * <p>{@code Inferred} is the answer to a query, and holds {@code Matches} or a {@code ProviderRanking}. {@code Lag}
 * marks an answer that lacks a known change.
 */
@NullMarked
package io.tagbahn.client.internal.inference.mirror;

import org.jspecify.annotations.NullMarked;
