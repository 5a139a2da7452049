// SPDX-License-Identifier: Apache-2.0
/** Anti-entropy and hinted handoff, which deliver the writes that a node has missed. */
@NullMarked
package io.tagbahn.server.cluster.repair;

import org.jspecify.annotations.NullMarked;
