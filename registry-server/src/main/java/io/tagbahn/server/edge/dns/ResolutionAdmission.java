// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.netty.handler.codec.dns.DnsRecordType;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Admits or refuses the queries of one resolution together. Confined to one thread.
 *
 * <p>A resolver asks for A and AAAA records from one socket, and repeats both queries over TCP after a truncated response. Once it
 * has one answer, glibc tries no other server. Only the first query is therefore subject to admission control.
 */
final class ResolutionAdmission {

    /** Beyond this number of awaited queries of either kind, the oldest is forgotten. */
    static final int AWAITED_MAX = 1_024;

    /** The longest time between two queries of a resolution. It allows for a lost SYN. */
    static final Duration WINDOW = Duration.ofSeconds(3);

    private record Pair(SocketAddress socket, DomainName name) {}

    private record Decision(DnsRecordType type, boolean admitted, long atNanos) {}

    /** A retry comes from another port. */
    private record Retry(InetAddress host, DomainName name) {

        static Retry of(SocketAddress sender, Question question) {
            return new Retry(((InetSocketAddress) sender).getAddress(), question.domainName());
        }
    }

    private record Truncations(int count, long lastNanos) {}

    private final Map<Pair, Decision> firstOfPair = new LinkedHashMap<>();
    private final Map<Retry, Truncations> truncations = new LinkedHashMap<>();

    /** @param admission decides on a query that is not the second of a pair */
    boolean admits(SocketAddress sender, Question question, long nowNanos, BooleanSupplier admission) {
        DnsRecordType type = question.type();
        if (!type.equals(DnsRecordType.A) && !type.equals(DnsRecordType.AAAA)) {
            return admission.getAsBoolean();
        }
        Pair pair = new Pair(sender, question.domainName());
        Decision first = firstOfPair.remove(pair);
        if (first != null && !first.type().equals(type) && nowNanos - first.atNanos() < WINDOW.toNanos()) {
            return first.admitted();
        }
        boolean admitted = admission.getAsBoolean();
        remember(firstOfPair, pair, new Decision(type, admitted, nowNanos));
        return admitted;
    }

    /** Records a truncated UDP response, which entitles its receiver to one retry over TCP. */
    void truncated(SocketAddress sender, Question question, long nowNanos) {
        Retry retry = Retry.of(sender, question);
        remember(truncations, retry, new Truncations(removeAwaited(retry, nowNanos) + 1, nowNanos));
    }

    /** Returns true if a TCP query is such a retry. */
    boolean takeRetry(SocketAddress sender, Question question, long nowNanos) {
        Retry retry = Retry.of(sender, question);
        int awaited = removeAwaited(retry, nowNanos);
        if (awaited > 1) {
            remember(truncations, retry, new Truncations(awaited - 1, nowNanos));
        }
        return awaited > 0;
    }

    private int removeAwaited(Retry retry, long nowNanos) {
        Truncations known = truncations.remove(retry);
        return known != null && nowNanos - known.lastNanos() < WINDOW.toNanos()
                ? Math.min(AWAITED_MAX, known.count())
                : 0;
    }

    private static <K, V> void remember(Map<K, V> awaited, K key, V value) {
        awaited.put(key, value);
        if (awaited.size() > AWAITED_MAX) {
            awaited.remove(awaited.keySet().iterator().next());
        }
    }
}
