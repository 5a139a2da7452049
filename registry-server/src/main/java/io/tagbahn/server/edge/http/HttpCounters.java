// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** The counters of one HTTP port. Thread-safe. */
final class HttpCounters {

    final AtomicInteger connections = new AtomicInteger();
    final AtomicInteger streams = new AtomicInteger();
    final LongAdder accepted = new LongAdder();
    final LongAdder requests = new LongAdder();
    final LongAdder events = new LongAdder();
    /** Bytes of request bodies in memory. */
    final AtomicLong inboundBytes = new AtomicLong();
    /** See {@link HeadMemory}. */
    final AtomicLong headBytes = new AtomicLong();

    private final Map<Integer, LongAdder> responses = new ConcurrentHashMap<>();
    private final Map<String, LongAdder> closed = new ConcurrentHashMap<>();

    void responded(int status) {
        responses.computeIfAbsent(status, first -> new LongAdder()).increment();
    }

    void closed(String reason) {
        closed.computeIfAbsent(reason, first -> new LongAdder()).increment();
    }

    HttpStats snapshot() {
        Map<Integer, Long> byStatus = new TreeMap<>();
        responses.forEach((status, count) -> byStatus.put(status, count.sum()));
        Map<String, Long> byReason = new TreeMap<>();
        closed.forEach((reason, count) -> byReason.put(reason, count.sum()));
        return new HttpStats(
                connections.get(), streams.get(), accepted.sum(), requests.sum(), events.sum(), byStatus, byReason);
    }
}
