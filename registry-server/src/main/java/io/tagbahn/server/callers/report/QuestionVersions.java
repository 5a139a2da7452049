// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers.report;

import static io.tagbahn.server.callers.ValueRows.questionOf;

import io.tagbahn.model.Namespace;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.selection.SelectionReport.Question;
import io.tagbahn.server.callers.CallerIdentity;
import io.tagbahn.server.callers.RecordedLookup;
import io.tagbahn.server.callers.ValueRows;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Tells which versions of a question still count after a caller's query or rules have been edited. */
final class QuestionVersions {

    /** A client reports a question in use about once a minute, so only a longer silence shows that it is out of use. */
    static final Duration SILENCE = Duration.ofMinutes(2);

    /** What all versions of a caller's question have in common. */
    private record Key(
            String caller,
            Namespace namespace,
            boolean fallback,
            boolean interactive,
            String text,
            String values,
            Optional<MatchQuery> concept) {

        static Key of(RecordedLookup row) {
            CallerIdentity caller = row.caller();
            Question question = questionOf(row);
            return new Key(
                    caller.label(),
                    caller.namespace(),
                    caller.fallback(),
                    caller.interactive(),
                    question.text(),
                    question.values(),
                    question.concept());
        }
    }

    private QuestionVersions() {}

    /**
     * Returns the reports that no other version has replaced, and no cutoff has outdated.
     *
     * @param isValid tests a token's id. A name is only a claim, so no other token replaces the report of a valid one
     */
    static List<RecordedLookup> current(List<RecordedLookup> reports, Predicate<String> isValid, long nowMillis) {
        Map<Key, List<RecordedLookup>> lastUsedFirst = ValueRows.withoutOutdated(reports).stream()
                .sorted(Comparator.comparingLong(RecordedLookup::lastSeenMillis).reversed())
                .collect(Collectors.groupingBy(Key::of));
        List<RecordedLookup> current = new ArrayList<>();
        for (List<RecordedLookup> versions : lastUsedFirst.values()) {
            Map<String, RecordedLookup> latestByToken = new HashMap<>();
            for (RecordedLookup row : versions) {
                String token = row.caller().tokenId();
                RecordedLookup latest =
                        isValid.test(token) ? latestByToken.computeIfAbsent(token, first -> row) : versions.get(0);
                if (!replaces(latest, row, nowMillis)) {
                    current.add(row);
                }
            }
        }
        return current;
    }

    /** Versions that were long used side by side may belong to different jobs, so the silence must also outlast that overlap. */
    private static boolean replaces(RecordedLookup latest, RecordedLookup row, long nowMillis) {
        long overlapMillis = row.lastSeenMillis() - Math.max(row.firstSeenMillis(), latest.firstSeenMillis());
        // A query without a name is shown by its beginning, which unrelated queries may share.
        boolean isCut = questionOf(row).text().endsWith("...");
        return questionOf(latest).id() != questionOf(row).id()
                && !isCut
                && latest.lastSeenMillis() > row.lastSeenMillis()
                && nowMillis - row.lastSeenMillis() > Math.max(SILENCE.toMillis(), overlapMillis);
    }
}
