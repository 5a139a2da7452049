// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.server.inference.MeaningSince;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** The rows by question, so that a read visits only the rows that it selects. Lookups of known callers never touch it. Thread-safe. */
final class RowIndex {

    private record Key(Topic topic, MeaningSince since) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            return topic.compareTo(other.topic);
        }
    }

    /** The rows of one question. */
    private static final class Rows {
        final int digest;
        final boolean isByName;

        @GuardedBy("this")
        private final List<Row> rows = new ArrayList<>(1);

        Rows(Question question) {
            this.digest = LookupSelection.digest(question);
            this.isByName = question.terms().size() == 1
                    && (question instanceof Question.Entries
                            || question instanceof Question.Service
                            || question instanceof Question.ConsulName);
        }

        synchronized Rows add(Row row) {
            rows.add(row);
            return this;
        }

        /** Returns true if any row is left. */
        synchronized boolean retain(Predicate<Row> exists) {
            rows.removeIf(exists.negate());
            return !rows.isEmpty();
        }

        synchronized List<Row> first(long count, Predicate<Row> accepts) {
            return rows.stream().filter(accepts).limit(count).toList();
        }
    }

    private final Map<Key, Rows> byQuestion = new ConcurrentHashMap<>();

    void add(Row row) {
        byQuestion.compute(
                new Key(row.topic, row.asker.since()),
                (key, known) -> (known == null ? new Rows(row.topic.question.base()) : known).add(row));
    }

    void retain(Predicate<Row> exists) {
        for (Key key : byQuestion.keySet()) {
            byQuestion.computeIfPresent(key, (same, rows) -> rows.retain(exists) ? rows : null);
        }
    }

    List<Row> select(LookupSelection selection, long nowMillis) {
        List<Row> selected = new ArrayList<>();
        byQuestion.forEach((key, rows) -> {
            if (selection.covers(key.topic().namespace) && isSelected(selection, key.topic(), rows)) {
                selected.addAll(rows.first(
                        selection.samples() ? 1 : Long.MAX_VALUE,
                        row -> selection.accepts(row.topic.namespace, row.lastSeenMillis(nowMillis), nowMillis)));
            }
        });
        return selected;
    }

    private static boolean isSelected(LookupSelection selection, Topic topic, Rows rows) {
        Set<Integer> digests = selection.digests().orElse(null);
        if (digests == null || digests.contains(rows.digest)) {
            return true;
        }
        return selection.samples() && (!rows.isByName || hasFoundAny(topic, digests));
    }

    /** A service that has gone is known only by what questions have found. */
    private static boolean hasFoundAny(Topic topic, Set<Integer> digests) {
        for (String service : topic.found()) {
            if (digests.contains(LookupSelection.digest(service))) {
                return true;
            }
        }
        return false;
    }
}
