// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers;

import io.tagbahn.model.Namespace;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * What has become of every part of the record. A part is what one run of one node has recorded. Every node keeps a ledger, and ledgers merge in
 * any order, so the loss of a part is known even though the part itself is gone.
 *
 * @param startMillis when the first node began to record
 * @param droppedUntilMillis see {@link CallerLog#droppedUntilMillis}
 */
public record Ledger(long startMillis, List<Part> parts, Map<Namespace, Long> droppedUntilMillis) {

    public static final Ledger EMPTY = new Ledger(Long.MAX_VALUE, List.of(), Map.of());

    /** The run of a node about which nothing is known, because it kept no record. */
    public static final long UNRECORDED = 0;

    /** Stands for the nodes that served lookups before a snapshot was restored. No node can have this id. */
    private static final String BEFORE_RESTORE = "(before a restore)";

    /** The most parts in each state. The latest stay, and a later loss covers all earlier ones. */
    static final int PARTS_MAX = 500;

    /** Without a start time in the request, a loss is a reason for this long. Afterwards it only bounds what is known. */
    private static final Duration LOSS_REPORTED = Duration.ofDays(1);

    /** The constants are stored by name. Of two different states, the later one here wins, unless both are provisional. */
    public enum State {
        RUNNING,
        /** The node has gone. This is provisional, because it may come back. */
        MISSING,
        /** The node has come back with what it had saved. */
        CRASHED,
        /** The node has saved all its rows, or handed them over. */
        KEPT;

        private boolean isProvisional() {
            return this == RUNNING || this == MISSING;
        }
    }

    /**
     * @param run when the node started, or {@link #UNRECORDED}
     * @param atMillis when the state was last established
     */
    public record Part(String node, long run, State state, long atMillis) {

        /** Returns the part in a new state, which supersedes this one even if clocks differ. */
        public Part in(State newState, long nowMillis) {
            return new Part(node, run, newState, Math.max(nowMillis, atMillis + 1));
        }

        private Part merge(Part other) {
            boolean byTime = state == other.state || (state.isProvisional() && other.state.isProvisional());
            int order = byTime && atMillis != other.atMillis
                    ? Long.compare(atMillis, other.atMillis)
                    : state.compareTo(other.state);
            return order >= 0 ? this : other;
        }
    }

    /** @param reasons in sentences */
    public record Gaps(long knownSinceMillis, List<String> reasons) {}

    private record Loss(long untilMillis, String reason) {}

    public Ledger {
        parts = List.copyOf(parts);
        droppedUntilMillis = Map.copyOf(droppedUntilMillis);
    }

    /** Returns a ledger that notes a restore. A snapshot has the services, but not their callers. */
    public static Ledger ofRestore(long nowMillis) {
        return EMPTY.with(List.of(new Part(BEFORE_RESTORE, UNRECORDED, State.MISSING, nowMillis)), nowMillis);
    }

    public Ledger with(List<Part> changed, long nowMillis) {
        return merge(new Ledger(Long.MAX_VALUE, changed, Map.of()), nowMillis);
    }

    /** Merges two ledgers, and forgets what has ended longer ago than rows are kept. */
    public Ledger merge(Ledger other, long nowMillis) {
        long oldestMillis = nowMillis - CallerLog.RETENTION.toMillis();
        Map<String, Part> byRun = new TreeMap<>();
        Stream.concat(parts.stream(), other.parts.stream())
                .forEach(part -> byRun.merge(part.node() + " " + part.run(), part, Part::merge));
        List<Part> kept = Stream.of(State.values())
                .flatMap(state -> byRun.values().stream()
                        .filter(part ->
                                part.state() == state && (state == State.RUNNING || part.atMillis() >= oldestMillis))
                        .sorted(Comparator.comparingLong(Part::atMillis).reversed())
                        .limit(PARTS_MAX))
                .toList();
        Map<Namespace, Long> dropped = new HashMap<>(droppedUntilMillis);
        other.droppedUntilMillis.forEach((namespace, millis) -> dropped.merge(namespace, millis, Math::max));
        dropped.values().removeIf(millis -> millis < oldestMillis);
        return new Ledger(Math.min(startMillis, other.startMillis), kept, dropped);
    }

    /** Returns what the selected rows may lack, if every node that runs has sent its own. */
    public Gaps gaps(RowSelection selection, long nowMillis) {
        Map<String, Loss> losses = new TreeMap<>();
        BinaryOperator<Loss> latest = BinaryOperator.maxBy(Comparator.comparingLong(Loss::untilMillis));
        for (Part part : parts) {
            if (part.state() == State.MISSING || part.state() == State.CRASHED) {
                losses.merge("node " + part.node(), new Loss(part.atMillis(), reason(part)), latest);
            }
        }
        // The sentence names no namespace, because the reader may not know of those that fall back to its own.
        droppedUntilMillis.forEach((namespace, millis) -> {
            if (selection.covers(namespace)) {
                losses.merge(
                        "full",
                        new Loss(
                                millis,
                                "The record was full, so it lacks some callers that last asked before " + time(millis)
                                        + "."),
                        latest);
            }
        });
        long fromMillis = selection.sinceMillis().orElse(nowMillis - LOSS_REPORTED.toMillis());
        long knownSinceMillis = Math.max(Math.min(startMillis, nowMillis), nowMillis - CallerLog.RETENTION.toMillis());
        List<String> reasons = new ArrayList<>();
        for (Loss loss : losses.values()) {
            if (loss.untilMillis() >= fromMillis) {
                reasons.add(loss.reason());
            } else {
                knownSinceMillis = Math.max(knownSinceMillis, loss.untilMillis());
            }
        }
        return new Gaps(Math.max(knownSinceMillis, selection.sinceMillis().orElse(0)), reasons);
    }

    private static String reason(Part part) {
        Instant time = time(part.atMillis());
        if (part.node().equals(BEFORE_RESTORE)) {
            return "A snapshot was restored, so the lookups before " + time + " may be missing.";
        }
        if (part.state() == State.CRASHED) {
            return "Node " + part.node() + " crashed, so the last lookups that it served before " + time
                    + " may be missing.";
        }
        return "The lookups that node " + part.node() + " served before " + time + " are unknown, because it "
                + (part.run() == UNRECORDED
                        ? "has lost its record."
                        : "went away without handing them over, or has lost its record.");
    }

    /** Rounds up, so that a request for the callers since that time is complete. */
    private static Instant time(long millis) {
        return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
    }
}
