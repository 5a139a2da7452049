// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import java.util.function.Supplier;

/** The reply of a route's handler. */
public sealed interface HttpReply {

    /** A complete response. It is rendered on the connection's event loop, not on the thread that produced the data. */
    record Complete(Supplier<WebResponse> response) implements HttpReply {}

    /** An event stream, which lasts until the client or the node ends it. */
    record Stream(Events events) implements HttpReply {}

    static HttpReply of(Supplier<WebResponse> response) {
        return new Complete(response);
    }

    static HttpReply json(Json.Part part) {
        return new Complete(() -> Json.ok(part));
    }

    static HttpReply noContent() {
        return new Complete(() -> new WebResponse(204, "", java.nio.ByteBuffer.allocate(0), java.util.Map.of()));
    }
}
