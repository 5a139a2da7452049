// SPDX-License-Identifier: Apache-2.0
/**
 * Write coordination, heartbeats and lease expiry.
 *
 * <p>Only the primary applies tag additions and removals; other homes receive full records. Otherwise a home that
 * missed a message would have different tags under the same generation. Repeating a write with its generation
 * succeeds, so that a caller can retry it. A different write with that generation fails.
 *
 * <p>A lease taken over by a new home keeps its remaining time. Restarting it would keep a dead instance for two leases
 * after each node crash.
 *
 * <p>Known limits:
 *
 * <ul>
 *   <li>The coordinator does not fix the version of a status override, or of a deregistration without a generation. A
 *       paused home that applies one late can undo a later write.
 *   <li>A record must fit into three quarters of {@code rpc.frame-bytes}.
 * </ul>
 */
@NullMarked
package io.tagbahn.server.cluster.write;

import org.jspecify.annotations.NullMarked;
