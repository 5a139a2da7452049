// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.cluster.view.LinkReport;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The gossip metadata in which a node of 0.5.0 reports that it cannot reach the members n1 and n2. */
final class ReleasedLinkReportsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            NORMAL     | 19301962,8b057fcc | ''
            AT_FAULT   | ''                | AT_FAULT,19301962,8b057fcc
            INCOMPLETE | ''                | INCOMPLETE,19301962,8b057fcc
            WITHDRAWN  | withdrawn         | WITHDRAWN,19301962,8b057fcc
            """)
    void reportIsReadAndWrittenAsReleased(LinkReport.State state, String links, String linkState) {
        Map<String, String> recorded = Map.of("links", links, "link-state", linkState);
        LinkReport report = LinkReport.of(state, List.of("n1", "n2"));

        assertThat(LinkReport.parse(recorded)).contains(report);
        assertThat(report.format()).containsAllEntriesOf(recorded);
    }
}
