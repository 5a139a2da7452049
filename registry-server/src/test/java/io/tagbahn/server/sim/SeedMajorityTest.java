// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.protocol.Refusal;
import io.tagbahn.server.swim.Effect;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** New nodes that have the same five seeds. Some accept each other, some refuse those, and the rest are down. */
@Tag("extended")
final class SeedMajorityTest {

    @ParameterizedTest
    @CsvSource({
        "3, 2, CREDENTIALS, true, starts",
        "3, 2, SETTINGS, true, starts",
        "3, 1, UNAVAILABLE, true, starts",
        "4, 1, CREDENTIALS, false, waits",
        "4, 1, UNAVAILABLE, false, waits",
        "4, 1, UNCONFIRMED, false, waits",
        "2, 3, UNCONFIRMED, false, exits",
        "2, 1, CREDENTIALS, true, waits",
        "2, 1, SETTINGS, true, waits",
        "2, 3, CREDENTIALS, true, exits",
        "2, 3, SETTINGS, true, exits",
        "4, 1, SETTINGS, false, exits"
    })
    void onlyAMajorityStartsAndOnlyBesideNewNodes(
            int accepting, int refusing, Refusal.Kind kind, boolean areNew, String outcome) {
        SwimCluster cluster = new SwimCluster(1);
        IntStream.range(0, accepting).forEach(number -> cluster.start(number, 0, 1, 2, 3, 4));

        for (int round = 0; round < 70; round++) {
            for (int number = accepting; number < accepting + refusing; number++) {
                Refusal refusal = new Refusal("member-port-" + number, kind, areNew, "refused");
                cluster.running().forEach(node -> node.refusedBy(refusal));
            }
            cluster.time().run(Duration.ofSeconds(1));
        }

        for (SimProcess node : cluster.running()) {
            assertThat(node.machine().joined()).isEqualTo(outcome.equals("starts"));
            assertThat(node.notable().contains(new Effect.JoinFailed("refused")))
                    .isEqualTo(outcome.equals("exits"));
        }
    }
}
