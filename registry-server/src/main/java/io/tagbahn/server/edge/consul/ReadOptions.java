// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.server.edge.http.HttpCall;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;

/**
 * The parameters of a read that say when and how to answer, and how current the result must be.
 *
 * @param hash the content hash that the client has, or empty
 * @param patience how long the request may wait for a change
 * @param cached whether the client expects the headers of Consul's agent cache
 * @param pretty whether to indent the JSON
 */
record ReadOptions(
        QueryIndex index, String hash, Duration patience, Consistency consistency, boolean cached, boolean pretty) {

    /** Consul may answer early, and proxies close connections that are idle for longer. */
    static final Duration WAIT_MAX = Duration.ofSeconds(55);

    /**
     * During a rolling upgrade, old and new nodes do not recognize each other's indexes. This pause keeps a client that
     * alternates between them from spinning.
     */
    static final Duration UPGRADE_PAUSE = Duration.ofSeconds(1);

    /** Consul's consistency modes. All but the first wait until the node's copy has every acknowledged write. */
    enum Consistency {
        STALE("stale"),
        LEADER("leader"),
        CONSISTENT("consistent");

        private final String text;

        Consistency(String text) {
            this.text = text;
        }
    }

    /** @param weakest the mode of a request that asks for none */
    static ReadOptions of(HttpCall call, Consistency weakest) {
        QueryIndex index = QueryIndex.parse(ConsulDialect.parameter(call, "index"));
        String hash = ConsulDialect.parameter(call, "hash");
        Duration wait = index.given() == 0 && hash.isEmpty()
                ? Duration.ZERO
                : GoDuration.parse("wait", ConsulDialect.parameter(call, "wait"))
                        .filter(asked -> asked.compareTo(WAIT_MAX) < 0)
                        .orElse(WAIT_MAX);
        return new ReadOptions(
                index,
                hash,
                wait,
                consistency(call, weakest),
                ConsulDialect.has(call, "cached"),
                ConsulDialect.has(call, "pretty"));
    }

    /** The strictest demand wins. A current result satisfies every bound on its age. */
    private static Consistency consistency(HttpCall call, Consistency weakest) {
        if (ConsulDialect.has(call, "consistent")) {
            return Consistency.CONSISTENT;
        }
        String maxStale = ConsulDialect.parameter(call, "max_stale");
        if (!maxStale.isEmpty()) {
            GoDuration.parse("max_stale", maxStale);
            return Consistency.LEADER;
        }
        return ConsulDialect.has(call, "leader") || (ConsulDialect.has(call, "cached") && boundsAge(call))
                ? Consistency.LEADER
                : weakest;
    }

    private static boolean boundsAge(HttpCall call) {
        String directives = call.request().header("cache-control").orElse("").toLowerCase(Locale.ROOT);
        return directives.contains("max-age=") || directives.contains("must-revalidate");
    }

    boolean mayBlock() {
        return !patience.isZero();
    }

    boolean mustCatchUp() {
        return consistency != Consistency.STALE;
    }

    /** Returns true if the client already has this result. */
    boolean knows(Result result) {
        return result.contentHash()
                .filter(any -> !hash.isEmpty())
                .map(hash::equals)
                .orElseGet(() -> index.matches(result.digest()));
    }

    /**
     * Adds the response headers that say how the read was served.
     *
     * @param lag how far the result may be behind, if that is more than a stale read allows
     */
    void describe(Map<String, String> headers, Duration lag) {
        headers.put("X-Consul-KnownLeader", "true");
        headers.put("X-Consul-LastContact", Long.toString(lag.toMillis()));
        headers.put("X-Consul-Effective-Consistency", consistency.text);
        if (cached) {
            headers.put("X-Cache", mustCatchUp() ? "MISS" : "HIT");
            headers.put("Age", "0");
        }
    }
}
