// SPDX-License-Identifier: Apache-2.0
/**
 * Ring changes, state transfer and decommissioning.
 *
 * <p>Known limits:
 *
 * <ul>
 *   <li>A member that only one node considers dead misses that node's writes until it refutes the report.
 *   <li>Two nodes that cannot reach each other, but that the rest can reach, finish state transfer without each other
 *       after 30 s.
 *   <li>A paused node keeps a stale copy until the next anti-entropy round if a quorum of the instance's homes was
 *       paused too.
 * </ul>
 */
@NullMarked
package io.tagbahn.server.cluster.ownership;

import org.jspecify.annotations.NullMarked;
