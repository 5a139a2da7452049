// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.trace;

import java.net.URI;

/**
 * Where traces go, and how many.
 *
 * @param endpoint of a collector that takes OTLP over HTTP, such as {@code http://127.0.0.1:4318/v1/traces};
 *     or of a Zipkin, which is known by its path, {@code /api/v2/spans}
 * @param share of the calls that come without a trace of their own which are recorded, 0 to 1
 * @param spansQueuedMax spans that wait to be sent; further ones are dropped
 */
public record TraceTerms(URI endpoint, double share, int spansQueuedMax) {

    public TraceTerms {
        if (!(share >= 0 && share <= 1)) {
            throw new IllegalArgumentException("share " + share + " is not within 0..1");
        }
        if (spansQueuedMax < 1) {
            throw new IllegalArgumentException("spansQueuedMax " + spansQueuedMax + " < 1");
        }
    }

    boolean isZipkin() {
        return endpoint.getPath().endsWith("/api/v2/spans");
    }
}
