// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.tagbahn.client.ProviderRow;
import io.tagbahn.client.internal.calls.DeclaredSelection;
import io.tagbahn.router.routes.Route;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/** Writes the rows of a route's query into a response. */
final class RowOutput {

    /** Clients and proxies refuse a response with larger headers, although the provider has executed the request. */
    static final int HEADER_CHARS_MAX = 3_072;

    private RowOutput() {}

    /** Adds the row if the route asks for it, and tells caches that the response depends on the values. */
    static void addHeaders(MultiMap headers, Route route, ProviderRow row, Consumer<String> warnings) {
        if (route.destination()
                .selection()
                .filter(DeclaredSelection::takesValues)
                .isPresent()) {
            headers.add(HttpHeaders.VARY, ProxyHeaders.VALUES);
        }
        if (route.rows() == Route.Rows.HEADER) {
            headers.set(ProxyHeaders.ROW, header(row, warnings));
        }
    }

    private static String header(ProviderRow row, Consumer<String> warnings) {
        String text = row.toQueryString();
        if (text.length() <= HEADER_CHARS_MAX) {
            return text;
        }
        String longest = row.texts().entrySet().stream()
                .max(Comparator.comparingInt(column -> column.getValue().length()))
                .orElseThrow()
                .getKey();
        warnings.accept("leaving ?" + longest + " out of " + ProviderRow.HEADER + ", which may have " + HEADER_CHARS_MAX
                + " characters; select a shorter value, or use rows: body");
        var rest = new LinkedHashMap<>(row.terms());
        rest.remove(longest);
        return header(ProviderRow.of(rest), warnings);
    }

    /**
     * @param reserves reserves a number of bytes, or returns false
     * @throws Refusal if there is no memory for the list
     */
    static Buffer json(List<ProviderRow> rows, LongPredicate reserves) {
        JsonArray list = new JsonArray();
        for (ProviderRow row : rows) {
            Map<String, Object> texts = new LinkedHashMap<>(row.texts());
            // A character takes at most six bytes.
            long chars = texts.entrySet().stream()
                    .mapToLong(column -> column.getKey().length()
                            + column.getValue().toString().length()
                            + 1)
                    .sum();
            if (!reserves.test(6 * chars)) {
                throw Refusal.memoryExhausted();
            }
            list.add(new JsonObject(texts));
        }
        return JsonObject.of("rows", list).toBuffer().appendString("\n");
    }
}
