// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.routes;

import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.router.Destination;
import io.tagbahn.router.RateLimiter;
import java.time.Duration;
import java.util.Optional;

/**
 * A rule that sends matching HTTP requests to a target.
 *
 * @param host a host name in lower case, {@code *.domain} for its subdomains, or empty for any host
 * @param prefix whole path segments without a trailing slash, or empty for any path
 * @param stripPrefix whether the instance gets the path without the prefix
 * @param timeout replaces the router's timeout
 * @param idempotent whether requests may be retried whatever their method
 * @param limiter replaces the router's rate limiter
 * @param rows where the client gets the rows of a SPARQL query
 */
public record Route(
        String host,
        String prefix,
        Destination destination,
        boolean stripPrefix,
        Optional<Duration> timeout,
        boolean idempotent,
        Optional<RateLimiter> limiter,
        Rows rows) {

    /** The ways to show rows. */
    public enum Rows {
        HIDDEN,
        /** The response of the provider gets its row as a header. */
        HEADER,
        /** The router calls nobody, and lists the rows. */
        BODY
    }

    /** Returns a route that matches every request and has the router's settings. */
    public static Route to(CallTarget target) {
        return new Route("", "", Destination.of(target), false, Optional.empty(), false, Optional.empty(), Rows.HIDDEN);
    }

    /** @param requestHost without a port */
    public boolean matches(String requestHost, String path) {
        return matchesHost(requestHost) && matchesPath(path);
    }

    /** @param path without a query */
    public boolean matchesPath(String path) {
        return hasPrefix(path) && (path.length() == prefix.length() || path.charAt(prefix.length()) == '/');
    }

    /** Ignores case only in the digits of percent escapes (RFC 3986, section 6.2.2.1). */
    private boolean hasPrefix(String path) {
        int from = 0;
        for (int escape = prefix.indexOf('%'); escape >= 0; escape = prefix.indexOf('%', from)) {
            int end = Math.min(escape + 3, prefix.length());
            if (!path.regionMatches(from, prefix, from, escape - from)
                    || !path.regionMatches(true, escape, prefix, escape, end - escape)) {
                return false;
            }
            from = end;
        }
        return path.regionMatches(from, prefix, from, prefix.length() - from);
    }

    private boolean matchesHost(String name) {
        if (host.startsWith("*")) {
            int suffix = host.length() - 1;
            return name.length() > suffix && name.regionMatches(true, name.length() - suffix, host, 1, suffix);
        }
        return host.isEmpty() || host.equalsIgnoreCase(name);
    }
}
