// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.config;

import io.tagbahn.server.trace.TraceTerms;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Optional;

/** The {@code trace.*} settings: export of distributed traces. */
public final class TracingSettings {

    public static final Setting<Optional<URI>> ENDPOINT = Setting.of(
            "trace.endpoint",
            Setting.Kind.TEXT,
            "off",
            TracingSettings::parseEndpoint,
            "OTLP/HTTP URL such as `http://127.0.0.1:4318/v1/traces`, a Zipkin URL ending in"
                    + " `/api/v2/spans`, or `off`.");

    public static final Setting<Integer> CALLS_PER_MILLION = Setting.count(
            "trace.calls-per-million",
            0,
            0,
            1_000_000,
            "Sampling rate of requests without a trace context. Others follow their caller's decision.");

    public static final Setting<Integer> QUEUED_SPANS = Setting.count(
            "trace.queued-spans", 2_048, 1, 1_000_000, "Spans awaiting export. Further ones are dropped.");

    static final List<Setting<?>> ALL = List.of(ENDPOINT, CALLS_PER_MILLION, QUEUED_SPANS);

    private TracingSettings() {}

    /** Returns empty if tracing is off. */
    public static Optional<TraceTerms> read(Settings settings) {
        return settings.get(ENDPOINT)
                .map(uri -> new TraceTerms(uri, settings.get(CALLS_PER_MILLION) / 1e6, settings.get(QUEUED_SPANS)));
    }

    private static Optional<URI> parseEndpoint(String text) {
        if (text.equalsIgnoreCase("off")) {
            return Optional.empty();
        }
        try {
            URI uri = new URI(text);
            if (uri.getHost() != null && ("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))) {
                return Optional.of(uri);
            }
        } catch (URISyntaxException e) {
            throw Setting.invalidValue("is not a valid URL: " + e.getReason());
        }
        throw Setting.invalidValue("must be off or a URL that starts with http:// or https://");
    }
}
