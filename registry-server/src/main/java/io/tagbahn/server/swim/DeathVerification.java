// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import io.tagbahn.model.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Verifies a report that this node was declared dead, by asking members over a stream.
 *
 * <p>A node that was declared dead has missed writes and must repeat state transfer, which is expensive, and a datagram
 * can be forged. So a report counts only if a member confirms it first-hand, on a stream that this node opened to the
 * member's known address.
 */
final class DeathVerification {

    /** Most members with a pending query. */
    private static final int WAITING_MAX = 16;

    private static final int CONCURRENT_MAX = 4;
    private static final int FAILURES_MAX = 6;

    /** Minimum interval between two queries to one member. */
    private static final Duration QUERY_INTERVAL = Duration.ofMillis(250);

    private static final Backoff BACKOFF = new Backoff(QUERY_INTERVAL, Duration.ofSeconds(16));

    private final LocalMember self;
    private final MemberTable table;
    private final Outbox outbox;
    private final String cluster;
    private final long timeoutNanos;
    private final Map<String, Query> queries = new LinkedHashMap<>();

    private static final class Query {
        /** Whether a query must be sent. */
        boolean due = true;
        /** The stream of the query in flight; 0 if there is none. */
        long stream;
        /** The deadline of the query in flight, or else the earliest time for the next one. */
        long atNanos;

        int failures;
    }

    DeathVerification(SwimConfig config, LocalMember self, MemberTable table, Outbox outbox) {
        this.cluster = config.cluster();
        this.timeoutNanos = config.exchange().timeout().toNanos();
        this.self = self;
        this.table = table;
        this.outbox = outbox;
    }

    /** Schedules a query to a member, unless this node does not consider it live. */
    void verifyWith(String member) {
        if (table.get(member).filter(MemberEntry::live).isEmpty()) {
            return;
        }
        Query known = queries.get(member);
        if (known != null) {
            known.due = true;
        } else if (queries.size() < WAITING_MAX) {
            queries.put(member, new Query());
        }
    }

    void tick(long nowNanos) {
        Iterator<Map.Entry<String, Query>> all = queries.entrySet().iterator();
        List<Long> timedOut = new ArrayList<>();
        while (all.hasNext()) {
            Map.Entry<String, Query> entry = all.next();
            Query query = entry.getValue();
            if (query.atNanos > nowNanos) {
                continue;
            }
            if (query.stream != 0) {
                timedOut.add(query.stream);
            } else if (!query.due) {
                all.remove();
            } else if (inFlight() < CONCURRENT_MAX) {
                MemberEntry member = table.get(entry.getKey()).orElse(null);
                if (member == null || !member.live()) {
                    all.remove();
                } else {
                    open(query, member, nowNanos);
                }
            }
        }
        for (long stream : timedOut) {
            outbox.add(new Effect.CloseStream(stream));
            failed(stream, nowNanos);
        }
    }

    private long inFlight() {
        return queries.values().stream().filter(query -> query.stream != 0).count();
    }

    private void open(Query query, MemberEntry member, long nowNanos) {
        query.due = false;
        query.stream = outbox.open(member.address(), new StreamMessage.DeathQuery(cluster, self.id()));
        query.atNanos = nowNanos + timeoutNanos;
    }

    /** Returns whether the stream belongs to a verification. */
    boolean ownsStream(long stream) {
        return stream != 0 && queries.values().stream().anyMatch(query -> query.stream == stream);
    }

    /**
     * Handles a reply and returns the highest incarnation at which the member declared this node dead; empty if it
     * never did.
     */
    OptionalLong answered(long stream, StreamMessage reply, long nowNanos) {
        outbox.add(new Effect.CloseStream(stream));
        if (!(reply instanceof StreamMessage.DeathReply response)) {
            failed(stream, nowNanos);
            return OptionalLong.empty();
        }
        for (Query query : queries.values()) {
            if (query.stream == stream) {
                query.stream = 0;
                query.failures = 0;
                query.atNanos = nowNanos + QUERY_INTERVAL.toNanos();
            }
        }
        return response.incarnation();
    }

    /** Handles a failed stream and returns whether it belonged to a verification. */
    boolean failed(long stream, long nowNanos) {
        for (Query query : queries.values()) {
            if (stream != 0 && query.stream == stream) {
                query.stream = 0;
                query.failures = Math.min(FAILURES_MAX, query.failures + 1);
                query.due |= query.failures < FAILURES_MAX;
                query.atNanos = nowNanos + BACKOFF.bound(query.failures).toNanos();
                return true;
            }
        }
        return false;
    }

    long nextNanos() {
        long next = Long.MAX_VALUE;
        boolean hasCapacity = inFlight() < CONCURRENT_MAX;
        for (Query query : queries.values()) {
            if (hasCapacity || query.stream != 0) {
                next = Math.min(next, query.atNanos);
            }
        }
        return next;
    }
}
