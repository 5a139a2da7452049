// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.netty.handler.codec.dns.DnsQuestion;
import io.netty.handler.codec.dns.DnsRecordType;

/** The question of a query. The response echoes it byte for byte. */
record Question(DomainName domainName, DnsRecordType type, int dnsClass) implements DnsQuestion {

    @Override
    public String name() {
        return domainName.toString();
    }

    @Override
    public long timeToLive() {
        return 0;
    }
}
