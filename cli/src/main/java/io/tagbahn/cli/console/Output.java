// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.console;

import com.google.gson.JsonElement;
import com.google.gson.stream.JsonWriter;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;

/**
 * Standard output, always with UTF-8 and {@code \n}. Confined to one thread. A failed write throws
 * {@link OutputFailure}.
 */
public final class Output {

    private static final int BUFFER_CHARS = 1 << 16;

    private final OutputStream stream;
    private final Writer writer;

    public Output(OutputStream stream) {
        this.stream = stream;
        this.writer = new BufferedWriter(new OutputStreamWriter(stream, StandardCharsets.UTF_8), BUFFER_CHARS);
    }

    /** Returns the underlying writer, for libraries that print on their own. */
    public Writer writer() {
        return writer;
    }

    public void line(String text) {
        try {
            writer.write(text);
            writer.write('\n');
        } catch (IOException e) {
            throw new OutputFailure(e);
        }
    }

    /** Writes raw bytes. */
    public void bytes(byte[] bytes) {
        try {
            writer.flush();
            stream.write(bytes);
        } catch (IOException e) {
            throw new OutputFailure(e);
        }
    }

    /** Writes a JSON document on one line. */
    public void json(JsonElement document) {
        line(document.toString());
    }

    /** Starts a streamed JSON array of strings, which may be larger than memory. */
    public JsonStrings jsonStrings() {
        return new JsonStrings();
    }

    public void flush() {
        try {
            writer.flush();
        } catch (IOException e) {
            throw new OutputFailure(e);
        }
    }

    /** An open JSON array of strings. */
    public final class JsonStrings {

        private final JsonWriter json = new JsonWriter(writer);

        private JsonStrings() {
            try {
                json.beginArray();
            } catch (IOException e) {
                throw new OutputFailure(e);
            }
        }

        public void add(String value) {
            try {
                json.value(value);
            } catch (IOException e) {
                throw new OutputFailure(e);
            }
        }

        public void end() {
            try {
                json.endArray();
            } catch (IOException e) {
                throw new OutputFailure(e);
            }
            line("");
        }
    }
}
