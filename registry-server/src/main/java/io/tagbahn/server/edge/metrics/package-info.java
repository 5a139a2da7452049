// SPDX-License-Identifier: Apache-2.0
/** The {@code /metrics} endpoint for Prometheus. */
@NullMarked
package io.tagbahn.server.edge.metrics;

import org.jspecify.annotations.NullMarked;
