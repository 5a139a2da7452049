// SPDX-License-Identifier: Apache-2.0
/**
 * The pure core of replication: computes what to send to which node so that each stores what the ring assigns to it. It
 * contains the digests and repair plans of anti-entropy and the queue for hinted handoff.
 */
@NullMarked
package io.tagbahn.server.replication;

import org.jspecify.annotations.NullMarked;
