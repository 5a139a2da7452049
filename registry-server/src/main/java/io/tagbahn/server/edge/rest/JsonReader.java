// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.rest;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.edge.http.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A body in JSON that is read once, from its beginning to its end, and refused where it holds anything else than what is
 * asked for: unknown fields, fields that come twice, text behind its end. Errors name where, as {@code leases[3].generation}.
 */
final class JsonReader {

    private static final String BODY = "body";

    private final JsonParser parser;

    private JsonReader(JsonParser parser) {
        this.parser = parser;
    }

    /** What one value is read by; it stands at the value's first token and leaves it at the last. */
    @FunctionalInterface
    interface Value<T> {
        T read() throws IOException;
    }

    /** What a body is read by. */
    @FunctionalInterface
    interface Body<T> {
        T read(JsonReader json) throws IOException;
    }

    /** What the field of an object is read by. */
    @FunctionalInterface
    interface Field {
        void read() throws IOException;
    }

    /**
     * Reads a body, which lies in an array or is empty.
     *
     * @throws InvalidArgument naming the path of what is wrong
     */
    static <T> T read(ByteBuffer body, Body<T> shape) {
        byte[] bytes = body.hasArray() ? body.array() : new byte[0];
        int offset = body.hasArray() ? body.arrayOffset() + body.position() : 0;
        try (JsonParser parser = Json.FACTORY.createParser(bytes, offset, body.hasArray() ? body.remaining() : 0)) {
            JsonReader reader = new JsonReader(parser);
            try {
                if (parser.nextToken() == null) {
                    throw new InvalidArgument(BODY, "empty; a JSON object is needed");
                }
                T read = shape.read(reader);
                if (parser.nextToken() != null) {
                    throw new InvalidArgument(BODY, "goes on behind its end");
                }
                return read;
            } catch (JacksonException e) {
                throw new InvalidArgument(reader.path(), said(e));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e); // it is in memory
        }
    }

    private static String said(JacksonException e) {
        String where = e.getLocation() == null
                ? ""
                : " (line " + e.getLocation().getLineNr() + ", column "
                        + e.getLocation().getColumnNr() + ")";
        return e.getOriginalMessage() + where;
    }

    /** Where the reader is, as errors tell it. */
    String path() {
        return path(parser.getParsingContext());
    }

    private static String path(@Nullable JsonStreamContext at) {
        if (at == null || at.inRoot()) {
            return BODY;
        }
        String above = path(at.getParent());
        String start = above.equals(BODY) ? "" : above;
        if (at.inArray()) {
            return at.hasCurrentIndex() ? start + "[" + at.getCurrentIndex() + "]" : above;
        }
        String name = at.getCurrentName();
        if (name == null) {
            return above;
        }
        return start.isEmpty() ? name : start + "." + name;
    }

    /** Reads an object of these fields, of which any may be missing, or null, which is the same. */
    void object(Map<String, Field> fields) throws IOException {
        expect(JsonToken.START_OBJECT, "an object");
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String name = parser.currentName();
            Field field = fields.get(name);
            if (field == null) {
                throw new InvalidArgument(
                        path(), "no such field; there are " + String.join(", ", new TreeSet<>(fields.keySet())));
            }
            if (parser.nextToken() != JsonToken.VALUE_NULL) {
                field.read();
            }
        }
    }

    /** Reads an object whose fields have any names. */
    <T> Map<String, T> map(int most, Value<T> value) throws IOException {
        expect(JsonToken.START_OBJECT, "an object");
        Map<String, T> map = new LinkedHashMap<>();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String name = parser.currentName();
            if (map.size() == most) {
                throw new InvalidArgument(path(), "more than " + most + " fields");
            }
            parser.nextToken();
            map.put(name, value.read());
        }
        return map;
    }

    <T> List<T> list(int most, Value<T> item) throws IOException {
        expect(JsonToken.START_ARRAY, "a list");
        List<T> list = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            if (list.size() == most) {
                throw new InvalidArgument(path(), "more than " + most + " entries");
            }
            list.add(item.read());
        }
        return list;
    }

    String text() throws IOException {
        expect(JsonToken.VALUE_STRING, "a text");
        return parser.getText();
    }

    boolean truth() throws IOException {
        if (parser.currentToken() != JsonToken.VALUE_TRUE && parser.currentToken() != JsonToken.VALUE_FALSE) {
            throw new InvalidArgument(path(), "is neither true nor false");
        }
        return parser.getBooleanValue();
    }

    int integer() throws IOException {
        long number = number();
        if (number != (int) number) {
            throw new InvalidArgument(path(), number + " is out of the range of integers");
        }
        return (int) number;
    }

    long number() throws IOException {
        expect(JsonToken.VALUE_NUMBER_INT, "a whole number");
        return parser.getLongValue();
    }

    private void expect(JsonToken token, String words) {
        if (parser.currentToken() != token) {
            throw new InvalidArgument(path(), "is not " + words);
        }
    }
}
