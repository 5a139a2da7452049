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
 *   <li>A node that missed the expiry of a lease may keep the instance until the next anti-entropy round.
 * </ul>
 */
@NullMarked
package io.tagbahn.server.cluster.ownership;

import org.jspecify.annotations.NullMarked;
