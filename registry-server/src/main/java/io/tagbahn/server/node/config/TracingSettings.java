// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.config;

import io.tagbahn.server.node.InvalidConfig;
import io.tagbahn.server.trace.TraceTerms;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Optional;

/** How the settings say where traces go. */
public final class TracingSettings {

    static final List<Setting> SETTINGS = List.of(
            Setting.text(
                    "trace.endpoint",
                    "off",
                    "The address of a collector of traces that takes OTLP over HTTP, as `http://127.0.0.1:4318/v1/traces`;"
                            + " or of a Zipkin, which ends in `/api/v2/spans`; `off` traces nothing."),
            Setting.count(
                    "trace.calls-per-million",
                    0,
                    0,
                    1_000_000,
                    "Of a million calls that come without a trace, how many begin one. Those that come with one are recorded"
                            + " where it says so."),
            Setting.count(
                    "trace.queued-spans",
                    2_048,
                    1,
                    1_000_000,
                    "Spans that wait to be sent; further ones are dropped."));

    private static final String ENDPOINT = "trace.endpoint";
    private static final String OFF = "off";
    private static final double MILLIONTHS = 1_000_000;

    private TracingSettings() {}

    /** Absent where nothing is traced. */
    public static Optional<TraceTerms> of(Settings settings) {
        double share = settings.number("trace.calls-per-million") / MILLIONTHS;
        int queued = settings.count("trace.queued-spans");
        String endpoint = settings.text(ENDPOINT);
        if (endpoint.equals(OFF)) {
            return Optional.empty();
        }
        try {
            URI uri = new URI(endpoint);
            if (uri.getHost() != null && ("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))) {
                return Optional.of(new TraceTerms(uri, share, queued));
            }
        } catch (URISyntaxException e) {
            throw new InvalidConfig(ENDPOINT, endpoint, "is no address: " + e.getReason());
        }
        throw new InvalidConfig(ENDPOINT, endpoint, "off, or an address that begins with http:// or https:// is legal");
    }
}
