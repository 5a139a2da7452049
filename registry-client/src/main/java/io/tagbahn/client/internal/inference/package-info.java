// SPDX-License-Identifier: Apache-2.0
/**
 * Inference in the client: copies of the tags and ontologies, reasoner runs, and matching. Not for use by applications.
 *
 * <p>Each subpackage has one job, and names the classes to read first. A package uses only those that are listed after
 * it:
 *
 * <ol>
 *   <li>{@code copy} answers the queries of a {@code SemanticCopy}, and {@code index} those of a {@code SemanticIndex}.
 *   <li>{@code selectors} joins a selector's providers with their hosts. {@code reports} tells the registry what the
 *       client asks and selects.
 *   <li>{@code mirror} follows the ontologies, the tags and the hosts, and runs the reasoner.
 * </ol>
 *
 * <h2>How a change reaches a call</h2>
 *
 * <p>Long polls, at least 50 ms apart, bring changes of the catalog and of hosts. The ontologies are polled every two
 * seconds. A new description waits up to 100 ms for the removal of its predecessor, passes the reasoner, and enters the
 * state when its hosts have arrived. An answer that lacks a change for 500 ms is stale.
 *
 * <p>A host that leaves a tag stays at first, and {@code MissingHosts} asks the registry why, every 20 to 500 ms:
 *
 * <ul>
 *   <li>If it has other tags, it moves once the state has them, or leaves after five seconds without progress.
 *   <li>If it has gone, {@code DeployOrder} holds it until the copy has read the earlier registrations, but for at most
 *       750 ms. The {@code ReadBarrier} checks for those every 50 to 800 ms.
 *   <li>If an outage may have lost it, it stays for {@code kept.refillTime}.
 * </ul>
 *
 * <p>If a description's hosts are not watched, its removal waits 500 ms for a replacement, and a query waits two
 * seconds for the next graph.
 *
 * <p>A host that has replicas leaves without that hold. One that has vanished enters {@code VanishedProviders}, among
 * which calls select if no other host qualifies. A caller forgets a host's health three seconds after the copy has
 * forgotten the host. A call without a reachable host checks every 20 ms whether the copy has read the earlier changes,
 * until its own timeout.
 *
 * <h2>Threads</h2>
 *
 * <p>These threads do the work:
 *
 * <ul>
 *   <li>The {@code OwnerThread} changes the index, the state and the watches, and never waits. Each copy has its own,
 *       {@code tagbahn-client-copy}, and the indexes of a client share {@code tagbahn-client-inference}. The classes
 *       that are confined to it assert that. Other threads read only immutable results.
 *   <li>{@code tagbahn-client-io} and {@code tagbahn-client-timer} drive the mirrors and polls, and hand their results
 *       to the owner thread. They must not block.
 *   <li>{@code tagbahn-client-ontologies} parses and compiles the registry's ontologies.
 *   <li>{@code tagbahn-client-facts} waits for a run over a snapshot of the facts, and indexes the tags under its
 *       conclusions.
 *   <li>{@code tagbahn-reasoner} runs Jena for either of the last two, which cancel it at its time limit.
 *   <li>The threads {@code tagbahn-client-sparql} run the queries of selectors. A call's own thread selects from stored
 *       rows.
 * </ul>
 *
 * <p>To test an order of events, use {@code SimulatedInference}, which runs the package in virtual time.
 */
@NullMarked
package io.tagbahn.client.internal.inference;

import org.jspecify.annotations.NullMarked;
