// SPDX-License-Identifier: Apache-2.0
/** Network probes for health checks: TCP, HTTP and gRPC. */
@NullMarked
package io.tagbahn.server.health.probe;

import org.jspecify.annotations.NullMarked;
