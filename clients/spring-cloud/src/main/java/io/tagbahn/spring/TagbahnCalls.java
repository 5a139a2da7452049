// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.ProviderRow;
import io.tagbahn.semantics.SparqlSelector;
import java.net.URI;
import java.net.URLDecoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;

/**
 * The selector of a request, and the row of its response, for {@link TagbahnRequestFactory} and {@link TagbahnConnector}.
 *
 * <pre>{@code
 * ResponseEntity<String> quote = client.get()
 *         .uri("http://suppliers/quote")
 *         .attribute(TagbahnCalls.SELECTOR, best.with("party", 4))
 *         .retrieve()
 *         .toEntity(String.class);
 * String fee = TagbahnCalls.rowOf(quote.getHeaders()).get("fee");
 * }</pre>
 *
 * @since 0.9.0
 */
public final class TagbahnCalls {

    /** The name of the request attribute whose value is a {@link SparqlSelector}. A request without it goes to the caller's own target. */
    public static final String SELECTOR = "io.tagbahn.spring.selector";

    /** The JDK's client manages the connection and the framing, and so refuses or misreads these headers. */
    private static final Set<String> TRANSPORT_HEADERS =
            Set.of("connection", "content-length", "expect", "host", "transfer-encoding", "upgrade");

    private TagbahnCalls() {}

    /**
     * Returns the row of the provider that has sent a response, as {@link ProviderRow#texts} does. It is empty if no selector has chosen the host.
     *
     * @param headers the headers of a response from the request factory or the connector. In any other response, the server may have set the row
     */
    public static Map<String, String> rowOf(HttpHeaders headers) {
        Map<String, String> row = new LinkedHashMap<>();
        String header = headers.getFirst(ProviderRow.HEADER);
        for (String column : header == null ? new String[0] : header.split("&", -1)) {
            int equals = column.indexOf('=');
            if (equals > 0) {
                row.put(decode(column.substring(0, equals)), decode(column.substring(equals + 1)));
            }
        }
        return Collections.unmodifiableMap(row);
    }

    private static String decode(String text) {
        return URLDecoder.decode(text, StandardCharsets.UTF_8);
    }

    static Optional<SparqlSelector> selectorOf(Map<String, Object> attributes) {
        return switch (attributes.get(SELECTOR)) {
            case null -> Optional.empty();
            case SparqlSelector selector -> Optional.of(selector);
            case Object other ->
                throw new IllegalArgumentException(
                        "the attribute TagbahnCalls.SELECTOR must be a SparqlSelector, not a "
                                + other.getClass().getName());
        };
    }

    static HttpRequest toJdkRequest(HttpMethod method, URI uri, HttpHeaders headers, byte[] body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(withAnyHost(uri))
                .method(method.name(), body.length == 0 ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(body));
        headers.forEach((name, values) -> {
            if (!TRANSPORT_HEADERS.contains(name.toLowerCase(Locale.ROOT))) {
                values.forEach(value -> request.header(name, value));
            }
        });
        return request.build();
    }

    /** The caller replaces the host, so the application's URI needs none that the JDK accepts. Without a scheme, or with {@code lb}, it means HTTP. */
    private static URI withAnyHost(URI uri) {
        String scheme = uri.getScheme() == null || uri.getScheme().equalsIgnoreCase("lb") ? "http" : uri.getScheme();
        if (uri.isOpaque() || !(scheme.equalsIgnoreCase("http") || scheme.equalsIgnoreCase("https"))) {
            throw new IllegalArgumentException(
                    "a request's URI must be a path, or start with http://, https:// or lb://, not " + scheme + ":");
        }
        String path = uri.getRawPath().startsWith("/") ? uri.getRawPath() : "/" + uri.getRawPath();
        return URI.create(scheme + "://provider" + path + (uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery()));
    }
}
