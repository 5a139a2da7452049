// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.netty.handler.codec.dns.DnsRecordType;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * Handles the queries of one resolution together. Confined to one thread.
 *
 * <p>A resolver asks for A and AAAA records from one socket, and repeats both queries over TCP after a truncated response. Once it
 * has one answer, even an empty one, glibc tries no other server. Only the first query is therefore subject to admission control,
 * and the AAAA query gets an empty answer only if the A query has not failed.
 */
final class RelatedQueries {

    /** Beyond this number of awaited queries of one kind, the oldest is forgotten. */
    static final int AWAITED_MAX = 1_024;

    /** The longest time between two queries of a resolution. It allows for a lost SYN. */
    static final Duration WINDOW = Duration.ofSeconds(3);

    /**
     * The sender of a query.
     *
     * @param sinceNanos earliest possible arrival time of the query
     */
    record Sender(SocketAddress address, long sinceNanos) {}

    private record Pair(SocketAddress socket, DomainName name) {}

    private record Decision(DnsRecordType type, boolean admitted, long atNanos) {}

    /** An A query that has failed, or still may. */
    private record UnresolvedQuery(CompletionStage<Boolean> failed, long atNanos) {

        /** Holds back an empty AAAA answer until this query has ended, and replaces it if this query has failed. */
        CompletionStage<List<Resolution>> confirm(List<Resolution> answer) {
            return answer.getFirst().isNegative()
                    ? failed.thenApply(hasFailed -> hasFailed ? List.of(Resolution.FAILED) : answer)
                    : CompletableFuture.completedFuture(answer);
        }
    }

    /** A retry comes from another port. */
    private record Retry(InetAddress host, DomainName name) {

        static Retry of(SocketAddress sender, Question question) {
            return new Retry(((InetSocketAddress) sender).getAddress(), question.domainName());
        }
    }

    private record Truncations(int count, long lastNanos) {}

    private final Map<Pair, Decision> firstOfPair = new LinkedHashMap<>();
    private final Map<Pair, UnresolvedQuery> unresolved = new LinkedHashMap<>();
    private final Map<Retry, Truncations> truncations = new LinkedHashMap<>();

    /** Resolves a query to its chain of aliases, or refuses it. */
    interface Lookup {
        CompletionStage<List<Resolution>> start(boolean admitted);
    }

    /** @param admission decides on a query that is not the second of a pair */
    CompletionStage<List<Resolution>> resolve(
            Sender sender, Question question, long nowNanos, BooleanSupplier admission, Lookup lookup) {
        DnsRecordType type = question.type();
        if (!type.equals(DnsRecordType.A) && !type.equals(DnsRecordType.AAAA)) {
            return lookup.start(admission.getAsBoolean());
        }
        Pair pair = new Pair(sender.address(), question.domainName());
        UnresolvedQuery earlier = unresolved.remove(pair);
        CompletionStage<List<Resolution>> result = lookup.start(admits(pair, type, sender, nowNanos, admission));
        if (type.equals(DnsRecordType.AAAA)) {
            return earlier != null && follows(sender, earlier.atNanos())
                    ? result.thenCompose(earlier::confirm)
                    : result;
        }
        CompletableFuture<Boolean> failed = result.handle(
                        (chain, error) -> error != null || !chain.getFirst().isAuthoritative())
                .toCompletableFuture();
        if (failed.getNow(true)) {
            UnresolvedQuery query = new UnresolvedQuery(failed, nowNanos);
            remember(unresolved, pair, query);
            query.failed().thenAccept(hasFailed -> {
                if (!hasFailed) {
                    unresolved.remove(pair, query);
                }
            });
        }
        return result;
    }

    private boolean admits(Pair pair, DnsRecordType type, Sender sender, long nowNanos, BooleanSupplier admission) {
        Decision first = firstOfPair.remove(pair);
        if (first != null && !first.type().equals(type) && follows(sender, first.atNanos())) {
            return first.admitted();
        }
        boolean admitted = admission.getAsBoolean();
        remember(firstOfPair, pair, new Decision(type, admitted, nowNanos));
        return admitted;
    }

    /** The time of arrival counts, because a node that has just started can be slow to handle its first query. */
    private static boolean follows(Sender sender, long earlierNanos) {
        return sender.sinceNanos() - earlierNanos < WINDOW.toNanos();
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
