// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import io.tagbahn.model.CallContext;
import io.tagbahn.server.service.lookup.SelectionService.Request;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.stream.Collectors;

/**
 * The last sets of values with which each caller has selected on this node, for a {@link ValueReview}. They never leave
 * the memory. Thread-safe.
 */
final class RememberedValues {

    private static final int VALUES_MAX = 1_000;
    private static final long BYTES_MAX =
            Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 64);
    private static final int CALLER_BYTES = 6_000;
    private static final int ENTRY_BYTES = 160;

    /** Older selections no longer count for a drain. */
    private static final Duration RETENTION = Duration.ofDays(1);

    record Use(Request request, long atMillis) {}

    /** One query of one caller. */
    static final class Asker {
        final CallContext context;
        private final String query;
        private final boolean withTies;

        /** The time of each set of values, the oldest first. */
        private final SequencedMap<Map<String, String>, Long> uses = new LinkedHashMap<>();

        private long bytes;

        /** Identifies the facts on which all of its reports rest. */
        volatile int reviewedFacts;

        private Asker(Request request, CallContext context, int facts) {
            this.context = context;
            this.query = request.query();
            this.withTies = request.withTies();
            this.reviewedFacts = facts;
        }
    }

    private final InstantSource clock;
    private final SequencedMap<List<Object>, Asker> askers = new LinkedHashMap<>();
    private long bytes;

    /** By the hash of a query, so that forgetting one caller affects few other queries. */
    private final long[] completeSinceMillis = new long[256];

    RememberedValues(InstantSource clock) {
        this.clock = clock;
        Arrays.fill(completeSinceMillis, clock.millis());
    }

    /** @param facts identifies the facts on which the selection rests */
    synchronized void remember(Request request, CallContext context, int facts) {
        List<Object> key = List.of(RecentReports.callerOf(context), request.query(), request.withTies());
        Asker asker = askers.get(key);
        if (asker == null) {
            asker = new Asker(request, context, facts);
            charge(asker, CALLER_BYTES + 2L * request.query().length());
        }
        askers.putLast(key, asker);
        if (asker.uses.putLast(request.values(), clock.millis()) == null) {
            charge(asker, bytesOf(request.values()));
        }
        if (asker.uses.size() > VALUES_MAX) {
            charge(asker, -bytesOf(asker.uses.pollFirstEntry().getKey()));
        }
        while (bytes > BYTES_MAX) {
            forget(askers.firstEntry().getValue());
        }
    }

    private void charge(Asker asker, long more) {
        asker.bytes += more;
        bytes += more;
    }

    private static long bytesOf(Map<String, String> values) {
        long sum = ENTRY_BYTES;
        for (Map.Entry<String, String> value : values.entrySet()) {
            sum += ENTRY_BYTES
                    + 2L * (value.getKey().length() + value.getValue().length());
        }
        return sum;
    }

    /** Drops values that still count, so that no review may outdate the reports of their query up to now. */
    synchronized void forget(Asker asker) {
        remove(asker);
        completeSinceMillis[slotOf(asker)] = clock.millis() + 1;
    }

    private int slotOf(Asker asker) {
        return Math.floorMod(asker.query.hashCode(), completeSinceMillis.length);
    }

    private void remove(Asker asker) {
        if (askers.values().remove(asker)) {
            bytes -= asker.bytes;
        }
    }

    /** Returns the time since which every report of a query on this node belongs to a caller that is remembered. */
    synchronized long completeSinceMillis(Asker asker) {
        return completeSinceMillis[slotOf(asker)];
    }

    /** Returns the callers of each query. Replicas of a service are separate here, but share their rows in the record. */
    synchronized Collection<List<Asker>> byQuery() {
        long expiredMillis = clock.millis() - RETENTION.toMillis();
        askers.values().stream()
                .filter(asker -> asker.uses.lastEntry().getValue() < expiredMillis)
                .toList()
                .forEach(this::remove);
        return askers.values().stream()
                .collect(Collectors.groupingBy(asker -> asker.query))
                .values();
    }

    /** Returns a caller's uses of its query, the newest first. */
    synchronized List<Use> usesOf(Asker asker, int max) {
        return asker.uses.reversed().entrySet().stream()
                .limit(max)
                .map(use -> new Use(
                        new Request(
                                asker.query,
                                use.getKey(),
                                asker.withTies,
                                Optional.empty(),
                                /* listsUnselected= */ false),
                        use.getValue()))
                .toList();
    }
}
