// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.server.edge.dns.DnsTerms;

/**
 * Divides the process's file descriptors among the kinds of connection that clients can cause. A disabled feature gets
 * 0.
 *
 * @param rpc Thrift connections
 * @param http HTTP connections
 * @param dns DNS connections
 * @param probes health check connections
 */
record ConnectionBudget(int rpc, int http, int dns, int probes) {

    private static final int HTTP_PART = 4;
    private static final int SMALL_PART = 8;

    /** One probe for this node and one on behalf of others. */
    private static final int PROBES_MIN = 2;

    /** Returns the configured limits. */
    static ConnectionBudget configured(NodeConfig config) {
        return new ConnectionBudget(
                config.rpc().limits().connectionsMax(),
                config.http().listen().isPresent() ? config.http().limits().connectionsMax() : 0,
                config.dns().map(DnsTerms::connectionsMax).orElse(0),
                config.health().on() ? PROBES_MIN * config.health().terms().inFlightMax() : 0);
    }

    /** Returns this budget if it fits. Otherwise HTTP, DNS and probes get fixed fractions, and Thrift gets the rest. */
    ConnectionBudget within(FileDescriptorLimit descriptors) {
        int requested = (int) Math.min(Integer.MAX_VALUE, (long) rpc + http + dns + probes);
        int available = descriptors.connectionsMax(requested);
        if (available >= requested) {
            return this;
        }
        int ofHttp = Math.min(http, Math.max(1, available / HTTP_PART));
        int ofDns = Math.min(dns, Math.max(1, available / SMALL_PART));
        int ofProbes = Math.min(probes, Math.max(PROBES_MIN, available / SMALL_PART));
        return new ConnectionBudget(
                Math.min(rpc, Math.max(1, available - ofHttp - ofDns - ofProbes)), ofHttp, ofDns, ofProbes);
    }

    @Override
    public String toString() {
        return rpc + " for Thrift, " + http + " for HTTP, " + dns + " for DNS and " + probes + " for health checks";
    }
}
