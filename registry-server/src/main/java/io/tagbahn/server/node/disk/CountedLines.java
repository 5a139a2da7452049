// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import io.tagbahn.text.Causes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Function;

/** The text format of the tables' files: a header, one line per row, and a last line with the number of rows. */
final class CountedLines {

    private CountedLines() {}

    static String format(String header, List<String> rows) {
        // Unlike a growing buffer, a joiner allocates the text only once.
        StringJoiner text = new StringJoiner("\n", "", "\n").add(header);
        rows.forEach(text::add);
        return text.add(end(rows.size())).toString();
    }

    /**
     * Reads a file at the start. A missing file has no rows.
     *
     * @param noun what one row is, for messages
     * @param parsers the parser of a row for each header that the file may have
     * @throws UncheckedIOException if the file exists but is unreadable; a row must never be lost silently
     */
    static <T> List<T> load(StoredFile file, String noun, Map<String, Function<String, T>> parsers) {
        try {
            Optional<List<String>> lines = file.loadLines();
            return lines.isPresent() ? parse(lines.get(), noun, parsers) : List.of();
        } catch (IOException e) {
            file.disown();
            throw new UncheckedIOException(
                    file.path() + ": " + Causes.reason(e) + "; move the file away to start without its " + noun + "s",
                    e);
        }
    }

    private static <T> List<T> parse(List<String> lines, String noun, Map<String, Function<String, T>> parsers)
            throws IOException {
        int last = lines.size() - 1;
        Function<String, T> parser = last < 1 ? null : parsers.get(lines.get(0));
        if (parser == null || !lines.get(last).equals(end(last - 1))) {
            throw new IOException("the " + noun + " file is truncated or corrupt");
        }
        List<T> rows = new ArrayList<>();
        for (int i = 1; i < last; i++) {
            try {
                rows.add(parser.apply(lines.get(i)));
            } catch (RuntimeException e) {
                throw new IOException("cannot parse line " + (i + 1) + ": " + e.getMessage(), e);
            }
        }
        return rows;
    }

    private static String end(int count) {
        return "end " + count;
    }
}
