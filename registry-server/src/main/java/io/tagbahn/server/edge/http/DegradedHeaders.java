// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.tagbahn.model.DegradedReason;
import java.util.Map;

/** The response headers that mark a degraded result whose format has no field for that. */
public final class DegradedHeaders {

    private DegradedHeaders() {}

    public static Map<String, String> of(DegradedReason reason) {
        return reason.isDegraded()
                ? Map.of("tagbahn-degraded", "true", "tagbahn-degraded-reason", reason.name())
                : Map.of();
    }
}
