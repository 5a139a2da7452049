// SPDX-License-Identifier: Apache-2.0
/**
 * The HTTP server: routing, limits, problem details and server-sent events. It knows no API; an API is a list of
 * {@link Route}s or a {@link WebResource}.
 */
@NullMarked
package io.tagbahn.server.edge.http;

import org.jspecify.annotations.NullMarked;
