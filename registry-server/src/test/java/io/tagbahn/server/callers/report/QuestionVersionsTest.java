// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers.report;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.Namespace;
import io.tagbahn.model.Origin;
import io.tagbahn.semantics.internal.description.JudgedDescriptions;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import io.tagbahn.server.callers.CallerIdentity;
import io.tagbahn.server.callers.LookupOutcome;
import io.tagbahn.server.callers.RecordedLookup;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.inference.MeaningSince;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class QuestionVersionsTest {

    /** The latest version was used from minute 100 to minute 199, and it is now minute 200. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            a reload                     | best.rq   | same  |   0 |  99 | false
            a finished rolling deploy    | best.rq   | same  |   0 | 110 | false
            a rolling deploy in progress | best.rq   | same  |   0 | 198 | true
            an edit that was undone      | best.rq   | same  | 190 | 191 | false
            a version that may report    | best.rq   | same  | 198 | 198 | true
            a job that runs beside it    | best.rq   | same  |   0 | 170 | true
            another valid token          | best.rq   | other |   0 |  99 | true
            a token that has ended       | best.rq   | ended |   0 |  99 | false
            a long query without a name  | SELECT... | same  |   0 |  99 | true
            """)
    void otherVersionCountsOnlyIfItMayBeInUse(
            String situation, String text, String token, int firstMinute, int lastMinute, boolean counts) {
        RecordedLookup other = report(1, text, token, firstMinute, lastMinute);
        RecordedLookup latest = report(2, text, "same", 100, 199);

        assertThat(QuestionVersions.current(List.of(other, latest), id -> !id.equals("ended"), MINUTES.toMillis(200)))
                .as(situation)
                .isEqualTo(counts ? List.of(latest, other) : List.of(latest));
    }

    private static RecordedLookup report(int version, String text, String token, int firstMinute, int lastMinute) {
        var question = new SelectionReport.Question(version, 0, text, "", Optional.empty());
        var report = new SelectionReport(question, List.of(), List.of(), JudgedDescriptions.NOT_READ);
        return new RecordedLookup(
                new CallerIdentity(
                        "router",
                        false,
                        null,
                        token,
                        Origin.Api.THRIFT,
                        Namespace.DEFAULT,
                        true,
                        false,
                        MeaningSince.EVER),
                new RecordedQuery.Inferred(report, 0),
                0,
                MINUTES.toMillis(firstMinute),
                MINUTES.toMillis(lastMinute),
                false,
                List.of(),
                LookupOutcome.FOUND,
                Origin.Family.ANY,
                0,
                0);
    }
}
