// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.console;

import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import io.tagbahn.text.TextFile;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.function.BooleanSupplier;

/**
 * Standard output, always with UTF-8 and {@code \n}, and with control characters escaped. Confined to one thread. A failed write throws
 * {@link OutputFailure}.
 */
public final class Output {

    private static final int BUFFER_CHARS = 1 << 16;

    private final OutputStream stream;
    private final BooleanSupplier isTerminal;
    private final BooleanSupplier isInteractive;
    private final Writer writer;

    /** Creates an output that is not a terminal. */
    public Output(OutputStream stream) {
        this(stream, () -> false);
    }

    /** @param isTerminal asked only when it matters */
    public Output(OutputStream stream, BooleanSupplier isTerminal) {
        this(stream, isTerminal, () -> false);
    }

    /** @param isInteractive asked only before a question */
    public Output(OutputStream stream, BooleanSupplier isTerminal, BooleanSupplier isInteractive) {
        this.isInteractive = isInteractive;
        this.stream = stream;
        this.isTerminal = isTerminal;
        this.writer = new BufferedWriter(new OutputStreamWriter(stream, StandardCharsets.UTF_8), BUFFER_CHARS);
    }

    public boolean isTerminal() {
        return isTerminal.getAsBoolean();
    }

    /** Returns true if standard input, output and error are all a terminal, so that a person can answer a question. */
    public boolean isInteractive() {
        return isInteractive.getAsBoolean();
    }

    /** Returns the underlying writer, which escapes nothing, for the option parser's help. */
    public Writer writer() {
        return writer;
    }

    public void line(String text) {
        write(TerminalText.lines(text));
        write("\n");
    }

    private void write(String text) {
        try {
            writer.write(text);
        } catch (IOException e) {
            throw new OutputFailure(e);
        }
    }

    /** Writes a document: unchanged to a file or pipe, and as escaped text to a terminal. */
    public void bytes(byte[] bytes) {
        if (isTerminal.getAsBoolean()) {
            write(TerminalText.lines(new String(bytes, TextFile.charset(bytes)).replaceFirst("^\uFEFF", "")));
            return;
        }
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

        private boolean empty = true;

        private JsonStrings() {
            write("[");
        }

        public void add(String value) {
            write((empty ? "" : ",") + TerminalText.line(new JsonPrimitive(value).toString()));
            empty = false;
        }

        public void end() {
            line("]");
        }
    }
}
