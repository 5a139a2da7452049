// SPDX-License-Identifier: Apache-2.0
/**
 * Inference in the client: copies of the tags and ontologies, reasoner runs, and matching. Not for use by applications.
 *
 * <p>Data flows through the package in this order:
 *
 * <ol>
 *   <li><b>Input.</b> {@link CatalogMirror} reads the entries of one namespace, and then their changes. An
 *       {@link OntologySource} supplies the ontologies; {@link OntologyMirror} is the one that follows the registry's.
 *   <li><b>Conclusions.</b> {@link NamespaceTags} indexes the entries under the ontologies. If a reasoner reads the tags,
 *       {@code ReasonerRuns} runs it in the background, and the index moves to its conclusions when the run ends.
 *       For a selector, the run also keeps its graph, in which {@code SelectorRuns} finds the providers that name the tags.
 *       {@code FactDemand} decides which facts a run reads for the selectors.
 *   <li><b>Hosts, for an index.</b> For each lookup, {@link RegistryIndex} tries one namespace after another. In each,
 *       {@code NamespaceIndex} refreshes the mirror, finds the {@code Matches}, and lets {@code TagHosts} fetch their hosts.
 *   <li><b>Hosts, for a copy.</b> {@link RegistryCopy} has a {@code NamespaceCopy} for each namespace, with one
 *       {@code FollowedConcept} of tags for each query by concept. {@code HostWatches} follows the hosts of those tags, and
 *       {@code ConceptHosts} ranks them. {@link LiveQuery} publishes the result to lookups and callers.
 *   <li><b>Hosts, for the selectors of a copy.</b> All selectors of a namespace read one immutable {@code ProviderState}, which
 *       {@code StatePublisher} publishes. {@code ProviderScan} joins a query's providers with its hosts, and yields a
 *       {@code ProviderRanking}. {@link NewValues} does that once, and a {@code FollowedSelector} does it for each new state.
 *   <li><b>Marks and reports.</b> {@link Lag} marks an answer that lacks a known change. {@link QueryReports} tells the
 *       registry what the client asks and selects.
 * </ol>
 *
 * <p>The tags of one registration have different owners, so they arrive separately and in any order. A host that has left its
 * last matching tag may therefore be moving to another one. It stays selected until its entry in {@code HostRecords}, which
 * has all of its tags, shows that it no longer matches. If callers would keep it even then, as they do their last
 * host, {@code RetainedHosts} tells them to drop it. For selectors, {@code ProviderChanges} also keeps the former description in
 * the graph until the new one has arrived.
 *
 * <p>These threads do the work:
 *
 * <ul>
 *   <li>The {@link OwnerThread} changes the index, the selections and the watches, and never waits. Each copy has its own,
 *       {@code tagbahn-client-copy}, and the indexes of a client share {@code tagbahn-client-inference}. The classes
 *       that are confined to it assert that. Other threads read only immutable results.
 *   <li>{@code tagbahn-client-io} and {@code tagbahn-client-timer} drive the mirrors and polls, and hand their results
 *       to the owner thread. They must not block.
 *   <li>{@code tagbahn-client-ontologies} parses and compiles the registry's ontologies.
 *   <li>{@code tagbahn-client-facts} waits for a run over a snapshot of the facts, and indexes the tags under its conclusions.
 *   <li>{@code tagbahn-reasoner} runs Jena for either of the last two, which cancel it at its time limit.
 *   <li>The threads {@code tagbahn-client-sparql} run the queries of selectors.
 * </ul>
 *
 * <p>To test an order of events, use {@code SimulatedInference}, which runs the package in virtual time.
 */
@NullMarked
package io.tagbahn.client.internal.inference;

import org.jspecify.annotations.NullMarked;
