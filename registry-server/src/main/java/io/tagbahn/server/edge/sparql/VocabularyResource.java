// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import io.tagbahn.server.edge.http.WebRequest;
import io.tagbahn.server.edge.http.WebResource;
import io.tagbahn.server.edge.http.WebResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Serves the registry's RDF vocabulary as a Turtle document. */
public final class VocabularyResource implements WebResource {

    private static final Map<String, String> ALLOWED = Map.of("allow", "GET, HEAD");

    private final String text = text();

    /** Loads the document from the classpath. */
    static String text() {
        try (InputStream document = VocabularyResource.class.getResourceAsStream("vocabulary.ttl")) {
            if (document == null) {
                throw new IllegalStateException("vocabulary.ttl is missing from the classpath");
            }
            return new String(document.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String path() {
        return "/v1/vocabulary";
    }

    @Override
    public CompletionStage<WebResponse> handle(WebRequest request) {
        if (!request.method().equals("GET") && !request.method().equals("HEAD")) {
            return CompletableFuture.completedFuture(new WebResponse(
                    405,
                    "text/plain; charset=utf-8",
                    StandardCharsets.UTF_8.encode("method not allowed; use GET"),
                    ALLOWED));
        }
        return CompletableFuture.completedFuture(WebResponse.ok("text/turtle; charset=utf-8", text));
    }
}
