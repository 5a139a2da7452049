// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Counts violations, and keeps the first of them with their evidence. */
final class Findings {

    private static final int EVIDENCE_LINES_MAX = 8;

    private final List<Violation.Event> events;
    private final List<Violation> violations = new ArrayList<>();
    private final Set<String> reported = new HashSet<>();
    private final Map<Violation.Kind, Integer> reportedByKind = new EnumMap<>(Violation.Kind.class);
    private long count;

    Findings(List<Violation.Event> events) {
        this.events = events;
    }

    /** @param writes those that bear on the subject */
    void add(
            Violation.Kind kind,
            String subject,
            Query query,
            long atNanos,
            List<Write> writes,
            Supplier<String> summary) {
        count++;
        if (reported.add(kind + " " + subject)
                && reportedByKind.merge(kind, 1, Integer::sum) <= Report.VIOLATIONS_PER_KIND_MAX) {
            violations.add(
                    new Violation(kind, subject, query.toString(), atNanos, summary.get(), evidence(writes, atNanos)));
        }
    }

    long count() {
        return count;
    }

    List<Violation> violations() {
        return violations;
    }

    private List<String> evidence(List<Write> writes, long atNanos) {
        List<String> lines = new ArrayList<>(last(writes.stream()
                .filter(write -> write.interval().startNanos() <= atNanos)
                .sorted(Comparator.comparingLong(write -> write.interval().startNanos()))
                .map(Write::toString)
                .toList()));
        lines.addAll(last(events.stream()
                .filter(event -> event.atNanos() <= atNanos)
                .map(event -> "at " + Interval.seconds(event.atNanos()) + ": " + event.description())
                .toList()));
        return lines;
    }

    private static List<String> last(List<String> lines) {
        return lines.subList(Math.max(0, lines.size() - EVIDENCE_LINES_MAX), lines.size());
    }
}
