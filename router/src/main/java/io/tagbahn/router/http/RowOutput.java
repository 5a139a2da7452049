// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.tagbahn.client.ProviderRow;
import io.tagbahn.router.ClientMemory;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Formats the rows of a route's query for a response. */
final class RowOutput {

    /** Clients and proxies refuse a response with larger headers, although the provider has executed the request. */
    static final int HEADER_CHARS_MAX = 3_072;

    private static final int JSON_BYTES_PER_CHAR_MAX = 6;

    private RowOutput() {}

    /** Returns the row as a header's value. If it is too long, the values that take the most room once encoded are left out. */
    static String header(ProviderRow row, Consumer<String> warnings) {
        String text = row.toQueryString();
        if (text.length() <= HEADER_CHARS_MAX) {
            return text;
        }
        String longest = row.terms().entrySet().stream()
                .max(Comparator.comparingInt(column -> ProviderRow.of(Map.of(column.getKey(), column.getValue()))
                        .toQueryString()
                        .length()))
                .orElseThrow()
                .getKey();
        warnings.accept("leaving ?" + longest + " out of " + ProviderRow.HEADER + ", which may have " + HEADER_CHARS_MAX
                + " characters; select a shorter value, or use rows: body");
        var rest = new LinkedHashMap<>(row.terms());
        rest.remove(longest);
        return header(ProviderRow.of(rest), warnings);
    }

    /** Returns whether the rows have at most this many characters. It reads no further than that. */
    static boolean fit(List<ProviderRow> rows, int charsMax) {
        long chars = 0;
        for (int i = 0; i < rows.size() && chars <= charsMax; i++) {
            chars += chars(rows.get(i).texts());
        }
        return chars <= charsMax;
    }

    private static long chars(Map<String, String> texts) {
        return texts.entrySet().stream()
                .mapToLong(
                        column -> column.getKey().length() + column.getValue().length() + 1)
                .sum();
    }

    /**
     * Writes the list, and reserves memory only while it does so.
     *
     * @throws Refusal if there is no memory for that
     */
    static Buffer json(List<ProviderRow> rows, ClientMemory memory) {
        long reservedBytes = 0;
        try {
            JsonArray list = new JsonArray();
            for (ProviderRow row : rows) {
                Map<String, String> texts = row.texts();
                long bytes = JSON_BYTES_PER_CHAR_MAX * chars(texts);
                if (!memory.admit(bytes)) {
                    throw Refusal.memoryExhausted();
                }
                reservedBytes += bytes;
                list.add(new JsonObject(new LinkedHashMap<>(texts)));
            }
            return JsonObject.of("rows", list).toBuffer().appendString("\n");
        } finally {
            memory.release(reservedBytes);
        }
    }
}
