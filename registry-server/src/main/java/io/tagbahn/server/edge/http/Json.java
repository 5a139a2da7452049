// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Map;

/** JSON as it is read and written here. */
public final class Json {

    public static final String TYPE = "application/json";

    /** Objects and lists within each other, in what is read. */
    static final int DEPTH_MAX = 16;

    private static final int NUMBER_CHARS_MAX = 40;

    /** The longest text that anything allows is the longest of metadata; here is only what memory it takes. */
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

    /** Something that writes itself. */
    @FunctionalInterface
    public interface Part {
        void write(JsonGenerator json) throws IOException;
    }

    static ByteBuffer bytes(Part part) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(512);
        try (JsonGenerator json = FACTORY.createGenerator(bytes)) {
            part.write(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // nothing is written anywhere
        }
        return ByteBuffer.wrap(bytes.toByteArray());
    }

    static WebResponse ok(Part part) {
        return answer(200, part, Map.of());
    }

    public static WebResponse answer(int status, Part part, Map<String, String> headers) {
        return new WebResponse(status, TYPE, bytes(part), headers);
    }
}
