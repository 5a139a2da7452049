// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Makes an empty AAAA response fail if the A query before it has failed. Confined to one thread.
 *
 * <p>glibc sends both queries from one socket, and tries another server only if both fail. If a node became ready
 * between the two, glibc would report that the name has no address.
 */
final class AddressQueryPairs {

    /** Beyond this number of failed A queries, the oldest is forgotten. */
    static final int FAILURES_MAX = 1_024;

    /** The longest time between the responses to one pair. */
    static final Duration WINDOW = Duration.ofMillis(500);

    private record Pair(SocketAddress sender, DomainName name) {}

    private final Map<Pair, Long> failedNanos = new LinkedHashMap<>();

    /** Records the result of a query, and returns true if SERVFAIL must replace it. */
    boolean mustFail(SocketAddress sender, Question question, Resolution result, long nowNanos) {
        boolean isFirst = question.type().equals(DnsRecordType.A);
        if (isFirst && result.code().equals(DnsResponseCode.SERVFAIL)) {
            failedNanos.put(new Pair(sender, question.domainName()), nowNanos);
            if (failedNanos.size() > FAILURES_MAX) {
                failedNanos.remove(failedNanos.keySet().iterator().next());
            }
            return false;
        }
        if (failedNanos.isEmpty() || !(isFirst || question.type().equals(DnsRecordType.AAAA))) {
            return false;
        }
        Long sinceNanos = failedNanos.remove(new Pair(sender, question.domainName()));
        return !isFirst && sinceNanos != null && nowNanos - sinceNanos < WINDOW.toNanos() && result.isNegative();
    }
}
