// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers;

import io.tagbahn.model.Namespace;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Chooses the rows that stay when the record is full. Callers without a name go first, because most are pods that have gone. A flood
 * consists of new rows that are seen once and come from few addresses, so those go next, and each namespace is sure of an equal share.
 * Questions that have never found an instance only get what is left.
 */
final class Eviction {

    /** A row that was seen over a shorter time counts as seen once. A resolver, for example, asks for two record types. */
    private static final long REPEAT_MILLIS = 1_000;

    /** The rows from one address, beyond this number, rank below all others. */
    private static final int ROWS_PER_NETWORK = 1_000;

    /** A row's state when the sweep began, which sorting needs to be fixed. */
    private record Candidate(Row row, boolean isOnce, long lastSeenMillis) {
        boolean isUnnamed() {
            return row.caller.name().isEmpty();
        }

        boolean mayBeFlood() {
            return isOnce && !isUnnamed();
        }

        /** The recently seen rows stay, except that a flood must not displace those that came before it. */
        long rank() {
            return mayBeFlood() ? row.firstSeenMillis : -lastSeenMillis;
        }
    }

    private record Network(Namespace namespace, int hash) {}

    /** What the kept rows refer to. */
    final Set<Object> parts = Collections.newSetFromMap(new IdentityHashMap<>());

    final Map<Namespace, Long> bytesByNamespace = new HashMap<>();

    /** The rows that must go and that have found instances, so that their loss has to be reported. */
    final List<Row> lost = new ArrayList<>();

    /** The other rows that must go. */
    final List<Row> misses = new ArrayList<>();

    long bytes;

    private Eviction() {}

    /** Evicts rows if they take more than the limit, and then frees a tenth of it so that the next sweep is not due at once. */
    static Eviction of(Collection<Row> rows, long bytesMax, long nowMillis) {
        Eviction none = new Eviction();
        rows.forEach(row -> none.keep(row, Long.MAX_VALUE));
        if (none.bytes <= bytesMax) {
            return none;
        }
        List<Candidate> found = new ArrayList<>();
        List<Candidate> missed = new ArrayList<>();
        for (Row row : rows) {
            long lastSeenMillis = row.lastSeenMillis(nowMillis);
            (row.isMiss(nowMillis) ? missed : found)
                    .add(new Candidate(row, lastSeenMillis - row.firstSeenMillis < REPEAT_MILLIS, lastSeenMillis));
        }
        long target = bytesMax / 10 * 9;
        Eviction eviction = new Eviction();
        found.forEach(candidate -> eviction.keep(candidate.row(), Long.MAX_VALUE));
        Eviction result = eviction.bytes <= bytesMax ? eviction : fairly(found, target);
        long missesUntil = Math.min(target, result.bytes + bytesMax / 8);
        missed.sort(
                Comparator.comparing(Candidate::isOnce).thenComparingLong(candidate -> -candidate.lastSeenMillis()));
        for (Candidate candidate : missed) {
            if (!result.keep(candidate.row(), missesUntil)) {
                result.misses.add(candidate.row());
            }
        }
        return result;
    }

    private static Eviction fairly(List<Candidate> candidates, long target) {
        candidates.sort(Comparator.comparing(Candidate::isUnnamed)
                .thenComparing(Candidate::mayBeFlood)
                .thenComparingLong(Candidate::rank));
        long share = target
                / Math.max(
                        1,
                        candidates.stream()
                                .map(candidate -> candidate.row().topic.namespace)
                                .distinct()
                                .count());
        Eviction eviction = new Eviction();
        Map<Network, Integer> byNetwork = new HashMap<>();
        List<Row> beyondShare = new ArrayList<>();
        List<Row> surplus = new ArrayList<>();
        for (Candidate candidate : candidates) {
            Row row = candidate.row();
            if (byNetwork.merge(new Network(row.topic.namespace, row.network), 1, Integer::sum) > ROWS_PER_NETWORK) {
                surplus.add(row);
            } else if (eviction.bytesByNamespace.getOrDefault(row.topic.namespace, 0L) >= share
                    || !eviction.keep(row, target)) {
                beyondShare.add(row);
            }
        }
        beyondShare.addAll(surplus);
        for (Row row : beyondShare) {
            if (!eviction.keep(row, target)) {
                eviction.lost.add(row);
            }
        }
        return eviction;
    }

    /** Keeps a row unless that would exceed a limit. */
    private boolean keep(Row row, long bytesMax) {
        List<String> found = row.topic.found();
        long more = Footprint.ofRow(row.query())
                + (parts.contains(row.caller) ? 0 : Footprint.of(row.caller))
                + (parts.contains(row.topic) ? 0 : Footprint.of(row.topic.query))
                + (parts.contains(found) ? 0 : Footprint.of(found));
        if (bytes + more > bytesMax) {
            return false;
        }
        Collections.addAll(parts, row.caller, row.topic, found);
        bytes += more;
        bytesByNamespace.merge(row.topic.namespace, more, Long::sum);
        return true;
    }
}
