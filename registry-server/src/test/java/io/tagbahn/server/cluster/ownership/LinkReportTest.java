// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.cluster.view.LinkReport;
import io.tagbahn.server.cluster.view.LinkReport.State;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class LinkReportTest {

    @Test
    void reportOfManyMembersStaysShortAndMayNameAnyOfThem() {
        Map<String, String> metadata = LinkReport.of(
                        State.NORMAL,
                        IntStream.range(0, 1_000).mapToObj(i -> "n" + i).toList())
                .format();
        LinkReport report = LinkReport.parse(metadata).orElseThrow();

        assertThat(String.join("", metadata.values())).hasSizeLessThan(80);
        assertThat(report.names("n0")).isTrue();
        assertThat(report.mayName("n999")).isTrue();
        assertThat(LinkReport.of(State.NORMAL, List.of("n0")).mayName("n999")).isFalse();
    }

    @Test
    void linksKeyShowsWithdrawalsAndOnlyTheLinksOfNormalMembers() {
        for (State state : State.values()) {
            LinkReport report = LinkReport.of(state, List.of("n0"));
            String expected = switch (state) {
                case NORMAL -> report.unreached().get(0);
                case AT_FAULT, INCOMPLETE -> "";
                case WITHDRAWN -> "withdrawn";
            };

            assertThat(report.format()).containsEntry("links", expected);
            assertThat(LinkReport.parse(report.format())).contains(report);
        }
    }

    private static String randomText(SplittableRandom random) {
        return random.ints(random.nextInt(256), 0, 128)
                .mapToObj(Character::toString)
                .collect(Collectors.joining());
    }

    @Test
    void arbitraryTextAccusesNobody() {
        long seed = Long.getLong("cluster.seed", 1);
        SplittableRandom random = new SplittableRandom(seed);
        for (int i = 0; i < 500; i++) {
            LinkReport report = LinkReport.parse(
                            Map.of("links", i % 4 == 0 ? "" : randomText(random), "link-state", randomText(random)))
                    .orElseThrow();

            assertThat(report.withdrawn() || report.names("n0"))
                    .as("seed %d", seed)
                    .isFalse();
            assertThat(LinkReport.parse(report.format())).as("seed %d", seed).contains(report);
        }
    }
}
