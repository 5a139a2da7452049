// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.route;

import java.util.Locale;

/** A measurement of the router. */
public enum RouteRow {
    /** Small requests per second. */
    REQUESTS,
    /** A large upload and a large download through a router with a small heap. */
    STREAM,
    /** Small requests per second on a route with a SPARQL query, and on one with a concept. */
    SELECTION,
    /** Small requests per second that bring the values of a SPARQL query, and on a route by name. */
    VALUES;

    /** The name used in reports and on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
