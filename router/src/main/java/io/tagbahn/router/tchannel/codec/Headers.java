// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel.codec;

import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * The transport headers of a call.
 *
 * @param raw keys and values in their order on the wire, one char per byte, so that any bytes are relayed unchanged
 */
public record Headers(Map<String, String> raw) {

    public static final String ARG_SCHEME = "as";
    public static final String CALLER_NAME = "cn";
    public static final String RETRY_FLAGS = "re";
    public static final String ROUTING_DELEGATE = "rd";

    static final int COUNT_MAX = 128;
    static final int KEY_BYTES_MAX = 16;

    /** Returns a header's value as text, or the empty string if the header is absent. */
    public String get(String key) {
        return new String(raw.getOrDefault(key, "").getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    int bytes() {
        int bytes = 1;
        for (Map.Entry<String, String> header : raw.entrySet()) {
            bytes += 2 + header.getKey().length() + header.getValue().length();
        }
        return bytes;
    }
}
