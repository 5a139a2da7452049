// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * What a {@link WebResource} answers.
 *
 * @param status of HTTP
 * @param contentType with its charset where it is text
 * @param headers besides the type and the length
 */
public record WebResponse(int status, String contentType, ByteBuffer body, Map<String, String> headers) {

    public static WebResponse ok(String contentType, String text) {
        return new WebResponse(200, contentType, StandardCharsets.UTF_8.encode(text), Map.of());
    }
}
