// SPDX-License-Identifier: Apache-2.0
/** Anti-entropy and hinted handoff. */
@NullMarked
package io.tagbahn.server.cluster.repair;

import org.jspecify.annotations.NullMarked;
