// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.server.edge.dns.DnsTerms;

/**
 * Connections that others can bring about, as far as the process may open so many files.
 *
 * @param rpc at the public port
 * @param http at the HTTP port; 0 where it is off, like the following
 * @param dns at the DNS port
 * @param probes of health checks
 */
record ConnectionBudget(int rpc, int http, int dns, int probes) {

    private static final int HTTP_PART = 4;
    private static final int SMALL_PART = 8;

    /** One check of its own and one for other nodes. */
    private static final int PROBES_MIN = 2;

    /** Those that a configuration asks for. */
    static ConnectionBudget askedBy(NodeConfig config) {
        return new ConnectionBudget(
                config.rpc().limits().connectionsMax(),
                config.http().listen().isPresent() ? config.http().limits().connectionsMax() : 0,
                config.dns().map(DnsTerms::connectionsMax).orElse(0),
                config.health().on() ? PROBES_MIN * config.health().terms().inFlightMax() : 0);
    }

    /** All of these, or else fixed parts of what there is, and the rest for Thrift. */
    ConnectionBudget within(FileDescriptorLimit descriptors) {
        int asked = (int) Math.min(Integer.MAX_VALUE, (long) rpc + http + dns + probes);
        int most = descriptors.connectionsMax(asked);
        if (most >= asked) {
            return this;
        }
        int ofHttp = Math.min(http, Math.max(1, most / HTTP_PART));
        int ofDns = Math.min(dns, Math.max(1, most / SMALL_PART));
        int ofProbes = Math.min(probes, Math.max(PROBES_MIN, most / SMALL_PART));
        return new ConnectionBudget(
                Math.min(rpc, Math.max(1, most - ofHttp - ofDns - ofProbes)), ofHttp, ofDns, ofProbes);
    }

    @Override
    public String toString() {
        return rpc + " for Thrift, " + http + " for HTTP, " + dns + " for DNS and " + probes + " for health checks";
    }
}
