// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * An HTTP response with a complete body.
 *
 * @param status the HTTP status code
 * @param contentType the media type, including the charset for text
 * @param headers all headers except the content type and length
 */
public record WebResponse(int status, String contentType, ByteBuffer body, Map<String, String> headers) {

    public static WebResponse ok(String contentType, String text) {
        return new WebResponse(200, contentType, StandardCharsets.UTF_8.encode(text), Map.of());
    }
}
