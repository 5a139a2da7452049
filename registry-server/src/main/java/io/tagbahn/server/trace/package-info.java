// SPDX-License-Identifier: Apache-2.0
/** Distributed tracing of calls across nodes, exported with OTLP or to Zipkin. */
@NullMarked
package io.tagbahn.server.trace;

import org.jspecify.annotations.NullMarked;
