// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import io.tagbahn.model.Term;
import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.query.StoredRows;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link StoredRows} of the queries over one graph, and decides when a query is worth storing. Thread-safe.
 *
 * <p>A query may cost far more without its values, and the graph may be replaced at any time. An attempt to store a
 * query may therefore do only as much work as its runs have done so far, and each attempt waits for four times as many
 * runs as the last.
 */
final class RowStore {

    /** The least recently used queries are forgotten beyond this number. */
    private static final int QUERIES_MAX = 1_000;

    /** They are also forgotten beyond this total length of their texts and values. */
    private static final int KEY_CHARS_MAX = 2_000_000;

    private static final int RUNS_FACTOR = 4;

    /** Starting a query costs as much as filtering this many rows. Each unit of its work costs more than one row. */
    private static final long ROWS_PER_START = 2_000;

    /** The rows take at most this part of the memory that a reasoner may use. */
    private static final int MEMORY_DIVISOR = 8;

    /** A query, the values on which its stored rows depend, the variables that index them, and their kind of view. */
    private record Key(String text, Map<String, Term> fixed, List<String> indexed, boolean ofVersions) {

        long chars() {
            return text.length()
                    + fixed.values().stream()
                            .mapToLong(term -> term.ntriples().length())
                            .sum();
        }
    }

    /** The limits of one attempt to store a query. */
    record Allowance(long steps, long rows, long bytes) {}

    /** The stored rows of one query, and the counts that decide when to store them. */
    static final class Entry {
        final List<String> indexed;

        private boolean isDue;
        private long runs;
        private long steps;
        private long runsOfNextAttempt = RUNS_FACTOR;

        // These are logical times, taken from RowStore.uses.
        private long lastUse;
        private long lastAttempt;

        /** The limit is for one graph, and a process may have many, so the garbage collector may free the rows. */
        private volatile SoftReference<@Nullable StoredRows> rows = new SoftReference<>(null);

        /** The diagnostics about the query's terms, if its values have caused none. */
        volatile TermChecks.@Nullable Findings findings;

        private Entry(List<String> indexed, long use) {
            this.indexed = indexed;
            this.lastAttempt = use;
        }

        Optional<StoredRows> rows() {
            return Optional.ofNullable(rows.get());
        }

        private long bytes() {
            return rows().map(StoredRows::bytes).orElse(0L);
        }
    }

    private final long graphBytes;
    private final long limitBytes;

    // This object's lock guards these, and the counts of each entry.
    private final SequencedMap<Key, Entry> entries = new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);

    private long uses;
    private long keyChars;

    /** @param facts the memory that the reasoner holds, as a number of facts */
    RowStore(long facts, ReasoningLimits limits) {
        this.graphBytes = facts * MemoryBudget.FACT_BYTES;
        this.limitBytes = limits.size() * MemoryBudget.FACT_BYTES;
    }

    /**
     * Notes a use of a selector, and returns the entries that can serve it. The first entry serves all values in the
     * query's patterns. Its rows may never fit, so until it has some, a second entry serves only the values that this
     * selector has in its patterns. Only the last entry of the list can have rows.
     */
    List<Entry> use(SparqlSelector selector, List<String> indexable, boolean ofVersions) {
        List<Entry> usable = new ArrayList<>(2);
        if (!indexable.isEmpty()) {
            usable.add(use(keyOf(selector, indexable, ofVersions)));
        }
        if (!selector.query().stepParameters().isEmpty()
                && (usable.isEmpty() || usable.getFirst().rows().isEmpty())) {
            usable.add(use(keyOf(selector, List.of(), ofVersions)));
        }
        return List.copyOf(usable);
    }

    private static Key keyOf(SparqlSelector selector, List<String> indexed, boolean ofVersions) {
        Map<String, Term> fixed = new HashMap<>(selector.boundTerms());
        selector.query().stepParameters().forEach(fixed::remove);
        indexed.forEach(fixed::remove);
        return new Key(selector.text(), fixed, indexed, ofVersions);
    }

    private synchronized Entry use(Key key) {
        long now = ++uses;
        Entry entry = entries.computeIfAbsent(key, _ -> {
            keyChars += key.chars();
            return new Entry(key.indexed, now);
        });
        entry.lastUse = now;
        while (entries.size() > QUERIES_MAX || (keyChars > KEY_CHARS_MAX && entries.size() > 1)) {
            keyChars -= entries.pollFirstEntry().getKey().chars();
        }
        return entry;
    }

    /** Notes a run of the whole query, and returns whether the caller should now try to store it. */
    synchronized boolean noteRun(Entry entry, long steps) {
        entry.steps += steps;
        if (++entry.runs < entry.runsOfNextAttempt) {
            return false;
        }
        entry.runsOfNextAttempt *= RUNS_FACTOR;
        entry.isDue = true;
        return true;
    }

    /** Returns one of the entries for which {@link #noteRun} has asked for an attempt. */
    synchronized Optional<Entry> takeDue(List<Entry> usable) {
        Optional<Entry> due = usable.stream().filter(entry -> entry.isDue).findFirst();
        due.ifPresent(entry -> entry.isDue = false);
        return due;
    }

    /**
     * Begins an attempt to store a query. It may evict only rows that have been idle since its previous attempt, so
     * that busy queries do not keep evicting each other.
     */
    synchronized Allowance allow(Entry entry, long reasonerBytesMax) {
        long usedBytes = entries.values().stream()
                .filter(other -> other.lastUse > entry.lastAttempt)
                .mapToLong(Entry::bytes)
                .sum();
        entry.lastAttempt = uses;
        return new Allowance(
                entry.steps,
                ROWS_PER_START + entry.steps / Math.max(1, entry.runs),
                bytesMax(reasonerBytesMax) - usedBytes);
    }

    /** Keeps the rows, and drops the least recently used ones beyond the limit. */
    synchronized void put(Entry entry, StoredRows rows, long reasonerBytesMax) {
        entry.rows = new SoftReference<>(rows);
        entry.isDue = false;
        entry.runs = 0;
        entry.steps = 0;
        entry.runsOfNextAttempt = RUNS_FACTOR;
        long excess = entries.values().stream().mapToLong(Entry::bytes).sum() - bytesMax(reasonerBytesMax);
        for (Entry oldest : entries.values()) {
            if (excess > 0) {
                excess -= oldest.bytes();
                oldest.rows.clear();
            }
        }
    }

    private long bytesMax(long reasonerBytesMax) {
        return Math.min(reasonerBytesMax / MEMORY_DIVISOR, Math.min(reasonerBytesMax, limitBytes) - graphBytes);
    }
}
