// SPDX-License-Identifier: Apache-2.0
/** Runs the health checks that this node is responsible for, and replicates their verdicts. */
@NullMarked
package io.tagbahn.server.health.cluster;

import org.jspecify.annotations.NullMarked;
