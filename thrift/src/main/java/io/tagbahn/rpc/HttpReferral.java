// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;

/** Recognizes an HTTP request that was sent to a Thrift port, and builds the 400 response that explains the mistake. */
final class HttpReferral {

    /** Delay before closing. Closing with an unread request body resets the connection, which can lose the response. */
    static final Duration LINGER = Duration.ofMillis(250);

    private static final int PREFIX_BYTES = 4;
    private static final Set<String> METHOD_PREFIXES =
            Set.of("GET ", "POST", "PUT ", "HEAD", "DELE", "OPTI", "PATC", "CONN", "TRAC", "PRI ");

    private HttpReferral() {}

    /** Returns whether the readable bytes start like an HTTP request. */
    static boolean isRequest(ByteBuf bytes) {
        return bytes.readableBytes() >= PREFIX_BYTES && METHOD_PREFIXES.contains(prefix(bytes));
    }

    private static String prefix(ByteBuf bytes) {
        return bytes.toString(bytes.readerIndex(), PREFIX_BYTES, StandardCharsets.US_ASCII);
    }

    /** @param advice a sentence that says where HTTP is served, or an empty string */
    static ByteBuf response(ByteBuf request, String advice) {
        String body = ("This port serves Thrift, not HTTP. " + advice).strip() + "\n";
        String head = "HTTP/1.1 400 Bad Request\r\n"
                + "content-type: text/plain; charset=utf-8\r\n"
                + "content-length: " + body.getBytes(StandardCharsets.UTF_8).length + "\r\n"
                + "connection: close\r\n\r\n";
        return Unpooled.copiedBuffer(prefix(request).equals("HEAD") ? head : head + body, StandardCharsets.UTF_8);
    }
}
