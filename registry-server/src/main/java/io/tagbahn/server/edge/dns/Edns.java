// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;

/**
 * An EDNS OPT pseudo-record (RFC 6891). Its options are ignored.
 *
 * @param atRoot whether the owner name is the root, as the RFC requires
 * @param udpBytes the largest UDP payload that the sender accepts
 * @param ttl the TTL field, which holds the extended response code, the version and the flags
 */
record Edns(boolean atRoot, int udpBytes, long ttl) implements DnsRecord {

    static final int BYTES = 11;

    private static final long WANTS_DNSSEC = 0x8000;

    int version() {
        return (int) (ttl >> 16 & 0xFF);
    }

    /**
     * Builds the TTL field of a response: the upper bits of the response code, EDNS version 0, and the DO flag copied
     * from the query (RFC 3225, section 3).
     */
    static long responseTtl(int code, long queryTtl) {
        return (long) (code >> 4) << 24 | (queryTtl & WANTS_DNSSEC);
    }

    @Override
    public String name() {
        return ".";
    }

    @Override
    public DnsRecordType type() {
        return DnsRecordType.OPT;
    }

    @Override
    public int dnsClass() {
        return udpBytes;
    }

    @Override
    public long timeToLive() {
        return ttl;
    }
}
