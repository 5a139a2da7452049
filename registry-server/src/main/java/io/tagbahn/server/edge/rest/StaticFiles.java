// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.rest;

import io.tagbahn.server.edge.Operation;
import io.tagbahn.server.edge.http.Dialect;
import io.tagbahn.server.edge.http.HttpReply;
import io.tagbahn.server.edge.http.Preconditions;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.edge.http.WebResponse;
import io.tagbahn.text.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Serves static files from the class path, loaded once. Only the files listed in {@code files.txt} are served: one per
 * line, relative to that file's folder. {@code index.html} is also served at {@code /}. Its links must start with
 * {@code ./}, so that they work under any path prefix.
 */
final class StaticFiles {

    private static final String FOLDER = "/ui/";
    private static final String LIST = "files.txt";
    private static final String FIRST = "index.html";

    /** Forbids other origins, inline scripts and framing. */
    private static final String POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:;"
                    + " font-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private static final Map<String, String> TYPES = Map.ofEntries(
            Map.entry("html", "text/html; charset=utf-8"),
            Map.entry("js", "text/javascript; charset=utf-8"),
            Map.entry("mjs", "text/javascript; charset=utf-8"),
            Map.entry("css", "text/css; charset=utf-8"),
            Map.entry("json", "application/json"),
            Map.entry("txt", "text/plain; charset=utf-8"),
            Map.entry("svg", "image/svg+xml"),
            Map.entry("png", "image/png"),
            Map.entry("ico", "image/x-icon"),
            Map.entry("woff2", "font/woff2"));

    /** Gives all files one label value in the metrics. */
    private static final Dialect METERED_TOGETHER = new Dialect() {
        @Override
        public String meteredPath(Route route) {
            return FOLDER;
        }
    };

    private final Map<String, ByteBuffer> files = new LinkedHashMap<>();

    private StaticFiles() {}

    /** Loads the console's files, or none if the list is absent. */
    static StaticFiles onClassPath() {
        return in(FOLDER);
    }

    static StaticFiles in(String folder) {
        StaticFiles pages = new StaticFiles();
        Optional<byte[]> list = resource(folder + LIST);
        if (list.isPresent()) {
            for (String line :
                    new String(list.get(), StandardCharsets.UTF_8).lines().toList()) {
                String name = line.strip();
                if (!name.isEmpty()) {
                    byte[] bytes = resource(folder + name)
                            .orElseThrow(() ->
                                    new IllegalStateException(folder + LIST + " lists " + name + ", which is missing"));
                    pages.files.put(name, ByteBuffer.wrap(bytes).asReadOnlyBuffer());
                }
            }
        }
        return pages;
    }

    static Optional<byte[]> resource(String path) {
        try (InputStream in = StaticFiles.class.getResourceAsStream(path)) {
            return in == null ? Optional.empty() : Optional.of(in.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(path, e);
        }
    }

    List<Route> routes() {
        List<Route> routes = new ArrayList<>();
        files.forEach((name, bytes) -> {
            routes.add(route(FOLDER + name, name, bytes).in(METERED_TOGETHER));
            if (name.equals(FIRST)) {
                routes.add(route("/", name, linkedFromRoot(bytes)));
                routes.add(route(FOLDER, name, bytes));
            }
        });
        return routes;
    }

    private static ByteBuffer linkedFromRoot(ByteBuffer page) {
        String html = StandardCharsets.UTF_8.decode(page.duplicate()).toString();
        return StandardCharsets.UTF_8
                .encode(html.replace("=\"./", "=\"." + FOLDER))
                .asReadOnlyBuffer();
    }

    private static Route route(String path, String name, ByteBuffer bytes) {
        String type = TYPES.getOrDefault(name.substring(name.lastIndexOf('.') + 1), "application/octet-stream");
        return fixed(path, type, bytes, Map.of("content-security-policy", POLICY, "referrer-policy", "no-referrer"));
    }

    /** Returns a route with constant content and an ETag for conditional requests. */
    static Route fixed(String path, String type, ByteBuffer bytes, Map<String, String> more) {
        String tag = "\"" + hash(bytes) + "\"";
        Map<String, String> headers = new LinkedHashMap<>(more);
        headers.put("etag", tag);
        headers.put("cache-control", "no-cache");
        WebResponse full = new WebResponse(200, type, bytes, headers);
        return new Route("GET", path, Set.of(), Operation.DIAGNOSTIC, call -> {
            WebResponse response = Preconditions.of(call.request()).read(full);
            return CompletableFuture.completedFuture(HttpReply.of(() -> response));
        });
    }

    private static String hash(ByteBuffer bytes) {
        MessageDigest digest = Sha256.newDigest();
        digest.update(bytes.duplicate());
        return HexFormat.of().formatHex(digest.digest()).substring(0, 32);
    }
}
