// SPDX-License-Identifier: Apache-2.0
/**
 * A history checker in the style of Jepsen: it records every operation with its start and end, and verifies each
 * response against the writes that could precede it. The rules are the guarantees of {@code docs/consistency.md}:
 *
 * <p>Every interface is checked against one model of a read: a {@link io.tagbahn.history.Query} and its {@link
 * io.tagbahn.history.Answer}.
 *
 * <ol>
 *   <li>A result that is not marked as possibly incomplete holds every matching instance whose registration was acknowledged
 *       before the request began and has not ended. A registration ends when it is replaced or deregistered, or when
 *       its lease may have expired.
 *   <li>Such a result holds an instance only if one version of its record matches under one version of the taxonomy, and
 *       neither was replaced before the request began. Not even a marked result holds an instance that was always excluded.
 *   <li>A fallback namespace answers only if the namespaces before it have no matching instance.
 *   <li>The last acknowledged status override holds, whether it hides the instance or shows it again.
 *   <li>A watch's value meets the same rules after a delay that the caller states, and converges on the result of a lookup.
 *   <li>A lost service stays listed until it is retired or registers again. A live or retired service is not lost.
 *   <li>Persistent registrations, their deletions and the results of their checks survive any restart. A lookup holds no
 *       instance whose last check failed, and an export holds every persistent registration.
 *   <li>After a {@linkplain io.tagbahn.history.History#restoration restart from checkpoints}, a result that is marked as possibly
 *       holding dead instances may hold an outdated registration. No unmarked result may.
 *   <li>A token is accepted from its creation until its revocation, and rejected afterwards.
 *   <li>If the caller {@linkplain io.tagbahn.history.History#judgeAvailability asks for it}, a read is refused or marked only
 *       while a {@link io.tagbahn.history.Cause} explains that.
 * </ol>
 *
 * <p>Overlapping writes may take effect in either order. A write that failed without a definite answer may take effect
 * at any later time, so it weakens all later checks of its instance: a workload should move on to a new instance id.
 * {@link io.tagbahn.history.Report} says how many facts were checked.
 *
 * <p>The fault model: fewer than {@code cluster.replicas} nodes are down, paused or recovering at once, unless the
 * caller {@linkplain io.tagbahn.history.History#registrationsLost says so}. A write that overlaps a {@linkplain
 * io.tagbahn.history.History#partition partition} counts as complete only once the cluster has converged again.
 */
@NullMarked
package io.tagbahn.history;

import org.jspecify.annotations.NullMarked;
