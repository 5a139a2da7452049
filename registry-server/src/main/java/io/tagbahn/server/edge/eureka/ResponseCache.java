// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.eureka;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.tagbahn.server.edge.http.Accepted;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.edge.http.Json;
import io.tagbahn.server.edge.http.ResponseBody;
import io.tagbahn.server.edge.http.WebResponse;
import io.tagbahn.server.limits.CacheBudget;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.zip.GZIPOutputStream;

/** Renders a response once per change of the registry, off the event loops, and shares its bytes. Thread-safe. */
final class ResponseCache {

    private static final int ENTRY_BYTES = 1024;
    private static final Duration IDLE_MAX = Duration.ofMinutes(2);
    private static final String GZIP = "gzip";
    private static final String VARY = "accept, accept-encoding";

    /** The format and encoding of a response. */
    record Representation(boolean json, boolean gzip) {

        /** Like Eureka, chooses XML unless the client names JSON. */
        static Representation of(HttpCall call) {
            return new Representation(
                    Accepted.parse(call.request().header("accept").orElse("")).stream()
                            .anyMatch(type -> type.name().endsWith("json") && type.quality() > 0),
                    call.accepts(GZIP));
        }

        WebResponse render(Element document) {
            ByteBuffer body = ResponseBody.of(bytes -> {
                try (OutputStream out = gzip ? new GZIPOutputStream(bytes) : bytes) {
                    if (json) {
                        EurekaJson.write(document, out);
                    } else {
                        EurekaXml.write(document, out);
                    }
                }
            });
            return new WebResponse(
                    200,
                    json ? Json.TYPE : "application/xml",
                    body,
                    gzip ? Map.of("vary", VARY, "content-encoding", GZIP) : Map.of("vary", VARY));
        }
    }

    /**
     * @param sources the indexes from which the response may come
     * @param resource the kind of resource, then its names
     * @param limitedToken the reader, if it does not see everything
     */
    record Key(
            List<EurekaIndex> sources,
            List<String> resource,
            Representation representation,
            Optional<String> limitedToken) {}

    private record Rendered(long version, WebResponse response) {}

    private final Executor thread;
    private final Cache<Key, Rendered> cache = Caffeine.newBuilder()
            .executor(Runnable::run)
            .expireAfterAccess(IDLE_MAX)
            .maximumWeight(CacheBudget.EUREKA_RESPONSES.bytesMax())
            .<Key, Rendered>weigher((key, rendered) -> ENTRY_BYTES
                    + 2 * key.resource().toString().length()
                    + rendered.response().body().remaining())
            .build();

    ResponseCache(Executor thread) {
        this.thread = thread;
    }

    /**
     * Returns a response that is at least as new as the registry is now. Requests that queue behind a rendering share
     * the next one, however fast the registry changes.
     *
     * @param version rises whenever the response may change
     */
    CompletionStage<WebResponse> get(Key key, LongSupplier version, Function<Representation, WebResponse> render) {
        long wanted = version.getAsLong();
        return cached(key, wanted)
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> CompletableFuture.supplyAsync(
                        () -> cached(key, wanted).orElseGet(() -> {
                            Rendered rendered = new Rendered(version.getAsLong(), render.apply(key.representation()));
                            cache.put(key, rendered);
                            return rendered.response();
                        }),
                        thread));
    }

    private Optional<WebResponse> cached(Key key, long wanted) {
        return Optional.ofNullable(cache.getIfPresent(key))
                .filter(rendered -> rendered.version() >= wanted)
                .map(Rendered::response);
    }
}
