// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import java.util.function.Supplier;

/** The answer to a request. */
public sealed interface HttpReply {

    /** An answer that is written down on the loop of its connection, not on the thread that came by what it says. */
    record Whole(Supplier<WebResponse> response) implements HttpReply {}

    /** A stream of events that goes on until the reader, or the node, has enough. */
    record Stream(Events events) implements HttpReply {}

    static HttpReply of(Supplier<WebResponse> response) {
        return new Whole(response);
    }

    static HttpReply json(Json.Part part) {
        return new Whole(() -> Json.ok(part));
    }

    static HttpReply nothing() {
        return new Whole(() -> new WebResponse(204, "", java.nio.ByteBuffer.allocate(0), java.util.Map.of()));
    }
}
