// SPDX-License-Identifier: Apache-2.0
/** Drives the SWIM state machine with a thread, sockets and state that persists across restarts. */
@NullMarked
package io.tagbahn.server.gossip;

import org.jspecify.annotations.NullMarked;
