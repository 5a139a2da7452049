// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.cluster.view.LinkReport;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class LinkReportTest {

    @Test
    void reportOfManyMembersStaysShortAndMayNameAnyOfThem() {
        String text = LinkReport.of(
                        IntStream.range(0, 1_000).mapToObj(i -> "n" + i).toList())
                .format();

        assertThat(text).hasSizeLessThan(80);
        assertThat(LinkReport.parse(text).names("n0")).isTrue();
        assertThat(LinkReport.parse(text).mayName("n999")).isTrue();
        assertThat(LinkReport.of(List.of("n0")).mayName("n999")).isFalse();
    }

    @Test
    void arbitraryTextAccusesNobody() {
        long seed = Long.getLong("cluster.seed", 1);
        SplittableRandom random = new SplittableRandom(seed);
        for (int i = 0; i < 500; i++) {
            LinkReport report = LinkReport.parse(random.ints(random.nextInt(256), 0, 128)
                    .mapToObj(Character::toString)
                    .collect(Collectors.joining()));

            assertThat(report.withdrawn() || report.names("n0"))
                    .as("seed %d", seed)
                    .isFalse();
            assertThat(LinkReport.parse(report.format())).as("seed %d", seed).isEqualTo(report);
        }
    }
}
