// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;

/** The headers by which the router has chosen a response. A cache must be told of them in {@code Vary}. */
enum CacheKeys {
    NONE(""),
    VALUES("Tagbahn-Values"),
    TARGET("Tagbahn-Service, Tagbahn-Concept");

    private final String names;

    CacheKeys(String names) {
        this.names = names;
    }

    /** Writes one line, because nginx before 1.23 reads only the last. It also knows {@code *} only if that stands alone. */
    void addTo(MultiMap response) {
        if (this == NONE) {
            return;
        }
        String others = String.join(", ", response.getAll(HttpHeaders.VARY));
        if (ProxyHeaders.elements(others).contains("*")) {
            response.set(HttpHeaders.VARY, "*");
        } else {
            response.set(HttpHeaders.VARY, others.isBlank() ? names : others + ", " + names);
        }
    }
}
