// SPDX-License-Identifier: Apache-2.0
/** Hedged lookups, scatter-gather listings and the change feed. */
@NullMarked
package io.tagbahn.server.cluster.read;

import org.jspecify.annotations.NullMarked;
