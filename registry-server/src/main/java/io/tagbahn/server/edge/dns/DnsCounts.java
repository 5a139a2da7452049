// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.netty.handler.codec.dns.DnsResponseCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/** Live counters of the DNS server. */
final class DnsCounts {

    /** In the order of {@link DnsStats#CODES}. */
    private static final List<DnsResponseCode> CODES = List.of(
            DnsResponseCode.NOERROR,
            DnsResponseCode.FORMERR,
            DnsResponseCode.SERVFAIL,
            DnsResponseCode.NXDOMAIN,
            DnsResponseCode.NOTIMP,
            DnsResponseCode.REFUSED,
            DnsResponseCode.BADVERS_OR_BADSIG);

    final LongAdder queriesUdp = new LongAdder();
    final LongAdder queriesTcp = new LongAdder();
    final LongAdder dropped = new LongAdder();
    final LongAdder busy = new LongAdder();
    final LongAdder truncated = new LongAdder();
    final LongAdder connectionsRefused = new LongAdder();
    final LongAdder connectionsTimedOut = new LongAdder();
    final AtomicInteger connectionsOpen = new AtomicInteger();
    volatile int names;
    private final List<LongAdder> responses = new ArrayList<>();

    DnsCounts() {
        CODES.forEach(code -> responses.add(new LongAdder()));
    }

    void countResponse(DnsResponseCode code) {
        responses.get(CODES.indexOf(code)).increment();
    }

    DnsStats stats() {
        Map<String, Long> byCode = new TreeMap<>();
        for (int i = 0; i < CODES.size(); i++) {
            byCode.put(DnsStats.CODES.get(i), responses.get(i).sum());
        }
        return new DnsStats(
                queriesUdp.sum(),
                queriesTcp.sum(),
                dropped.sum(),
                busy.sum(),
                truncated.sum(),
                byCode,
                connectionsOpen.get(),
                connectionsRefused.sum(),
                connectionsTimedOut.sum(),
                names);
    }
}
