// SPDX-License-Identifier: Apache-2.0
/**
 * Cluster membership and failure detection: SWIM with Lifeguard, as a state machine without I/O, clocks or threads.
 *
 * <p>{@link io.tagbahn.server.swim.SwimMachine} takes messages, times and I/O results and returns
 * {@link io.tagbahn.server.swim.Effect effects}. It is confined to one thread.
 *
 * <p>Of the Java libraries, scalecube-cluster 2.7.10 deserializes untrusted input and accepts forged deaths, and JGroups
 * and Pekko detect failures no faster.
 *
 * <p>Differences from the papers:
 *
 * <ul>
 *   <li>A death claim only shortens the local suspicion ({@code MembershipRules}), and a node verifies reports of its
 *       own death ({@code DeathVerification}).
 *   <li>A refused connection shortens the suspicion timeout to a quarter, and a lost connection triggers a probe.
 *   <li>A member that learns of a suspicion probes the suspect at once with probability 6/n.
 *   <li>A late timer means that this process was paused; the pause does not count against other members.
 *   <li>A stale accusation is answered with the refutation, because in a small cluster a member can miss every gossiped
 *       copy.
 *   <li>Dead members are remembered, sent to newcomers and still probed, which heals partitions even if all seeds are
 *       dead.
 *   <li>Streams replace gossip between members that datagrams do not connect.
 *   <li>Messages carry a cluster id, so that clusters with data do not merge ({@code ClusterIdentity}).
 *   <li>An id that belongs to a live member is rejected. If both sides of a healed partition have the same id, the two
 *       processes decide in a direct exchange which one leaves.
 * </ul>
 *
 * <p>Without cluster keys, anyone who can send packets can pose as a member. A forged accusation costs a refutation,
 * and a forged death also costs a rate-limited verification. A forged leave removes its subject until it refutes, and
 * triggers state transfer. A forged member is dropped after it fails its probes.
 *
 * <p>{@code SwimClusterTest} simulates whole clusters; {@code -Dswim.seeds=N} and {@code -Dswim.large=N} run more and
 * larger ones, and {@code -Dswim.fuzz=N} sets the amount of fuzzing.
 *
 * <p>Sources: Das, Gupta, Motivala, "SWIM: Scalable Weakly-consistent Infection-style Process Group Membership
 * Protocol" (DSN 2002); Dadgar, Phillips, Currey, "Lifeguard: Local Health Awareness for More Accurate Failure
 * Detection" (DSN 2018).
 */
@NullMarked
package io.tagbahn.server.swim;

import org.jspecify.annotations.NullMarked;
