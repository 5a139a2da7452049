// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;

/** The JSON factory, with its parser limits, and helpers for JSON responses. */
public final class Json {

    public static final String TYPE = "application/json";

    /** The maximum nesting depth of a request body. */
    static final int DEPTH_MAX = 16;

    private static final int NUMBER_CHARS_MAX = 40;

    /** Only a memory bound. Fields have their own, smaller limits; metadata values have the largest. */
    private static final int TEXT_CHARS_MAX = 1 << 20;

    private static final int NAME_CHARS_MAX = 1 << 16;

    public static final JsonFactory FACTORY = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(DEPTH_MAX)
                    .maxNumberLength(NUMBER_CHARS_MAX)
                    .maxStringLength(TEXT_CHARS_MAX)
                    .maxNameLength(NAME_CHARS_MAX)
                    .build())
            .build();

    private Json() {}

    /** Writes a JSON value. */
    @FunctionalInterface
    public interface Part {
        void write(JsonGenerator json) throws IOException;
    }

    public static ByteBuffer bytes(Part part) {
        return ResponseBody.of(body -> {
            try (JsonGenerator json = FACTORY.createGenerator(body)) {
                part.write(json);
            }
        });
    }

    public static WebResponse ok(Part part) {
        return response(200, part, Map.of());
    }

    public static WebResponse response(int status, Part part, Map<String, String> headers) {
        return new WebResponse(status, TYPE, bytes(part), headers);
    }
}
