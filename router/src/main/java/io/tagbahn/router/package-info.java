// SPDX-License-Identifier: Apache-2.0
/**
 * The router. It uses the client library and knows nothing of the server.
 *
 * <p>It is built on Vert.x core instead of vertx-http-proxy, because a retry must replay the request body. Its TChannel
 * port is written directly on Netty, because the stock Java library is unmaintained and assembles whole messages in
 * memory.
 */
@NullMarked
package io.tagbahn.router;

import org.jspecify.annotations.NullMarked;
