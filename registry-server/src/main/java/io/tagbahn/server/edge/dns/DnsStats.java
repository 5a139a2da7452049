// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import java.util.List;
import java.util.Map;

/**
 * A snapshot of the DNS server's counters. Totals are counted since the server started.
 *
 * @param queriesUdp queries received over UDP
 * @param queriesTcp queries received over TCP
 * @param dropped datagrams that were not valid queries, and responses dropped because the socket was not writable
 * @param busy queries shed because the node was overloaded or the sender had exhausted its quota
 * @param truncated responses sent with the TC flag
 * @param answers responses by response code, such as {@code noerror}
 * @param connectionsOpen TCP connections that are currently open
 * @param connectionsRefused TCP connections closed on accept because the connection limit was reached
 * @param connectionsTimedOut TCP connections closed because the client neither sent a query nor read a response in time
 * @param names known service names; names that differ only in case count once
 */
public record DnsStats(
        long queriesUdp,
        long queriesTcp,
        long dropped,
        long busy,
        long truncated,
        Map<String, Long> answers,
        int connectionsOpen,
        long connectionsRefused,
        long connectionsTimedOut,
        int names) {

    /** All response codes that the server can send. */
    public static final List<String> CODES =
            List.of("noerror", "formerr", "servfail", "nxdomain", "notimp", "refused", "badvers");

    public DnsStats {
        answers = Map.copyOf(answers);
    }
}
