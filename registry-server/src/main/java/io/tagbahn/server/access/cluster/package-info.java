// SPDX-License-Identifier: Apache-2.0
/** Replicates tokens to all nodes. */
@NullMarked
package io.tagbahn.server.access.cluster;

import org.jspecify.annotations.NullMarked;
