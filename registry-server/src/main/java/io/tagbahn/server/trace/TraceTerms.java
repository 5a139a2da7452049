// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.trace;

import java.net.URI;

/**
 * Configuration of trace export and sampling.
 *
 * @param endpoint an OTLP/HTTP collector, such as {@code http://127.0.0.1:4318/v1/traces}, or a Zipkin server,
 *     recognized by the path {@code /api/v2/spans}
 * @param share sampling ratio for calls that arrive without a trace context, 0 to 1
 * @param spansQueuedMax maximum spans queued for export; further ones are dropped
 */
public record TraceTerms(URI endpoint, double share, int spansQueuedMax) {

    public TraceTerms {
        if (!(share >= 0 && share <= 1)) {
            throw new IllegalArgumentException("share must be between 0 and 1, got " + share);
        }
        if (spansQueuedMax < 1) {
            throw new IllegalArgumentException("spansQueuedMax must be at least 1, got " + spansQueuedMax);
        }
    }

    boolean isZipkin() {
        return endpoint.getPath().endsWith("/api/v2/spans");
    }
}
