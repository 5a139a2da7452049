// SPDX-License-Identifier: Apache-2.0
/**
 * Answers repeated reads on the node that receives them. {@link io.tagbahn.server.cache.ReadCache} is the entry point.
 *
 * <p>A cached result is used only if the nodes that supplied it would supply it again. That makes it exactly as current
 * as an uncached read, whichever owners acknowledged a write. Read leases would make confirmations unnecessary, but every
 * write would wait for all nodes that cache its tags, and a paused reader would block writers.
 */
@NullMarked
package io.tagbahn.server.cache;

import org.jspecify.annotations.NullMarked;
