// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.Namespace;
import io.tagbahn.server.callers.Ledger.Part;
import io.tagbahn.server.callers.Ledger.State;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class LedgerTest {

    private static final long START = 1_800_000_000_000L;
    private static final long DAY = Duration.ofDays(1).toMillis();

    private static Ledger of(Part... parts) {
        return new Ledger(START, List.of(parts), Map.of());
    }

    private static Ledger.Gaps gaps(Ledger ledger, OptionalLong sinceMillis, long nowMillis) {
        return ledger.gaps(new RowSelection(Set.of(Namespace.DEFAULT), sinceMillis), nowMillis);
    }

    @Test
    void aLossIsAReasonForADayAndThenBoundsWhatIsKnown() {
        Ledger ledger = of(new Part("a", START, State.MISSING, START + DAY));

        assertThat(gaps(ledger, OptionalLong.empty(), START + 2 * DAY).reasons())
                .hasSize(1);
        assertThat(gaps(ledger, OptionalLong.empty(), START + 2 * DAY + 1))
                .isEqualTo(new Ledger.Gaps(START + DAY, List.of()));
        assertThat(gaps(ledger, OptionalLong.of(START), START + 9 * DAY).reasons())
                .hasSize(1);
        assertThat(gaps(ledger, OptionalLong.of(START + DAY + 1), START + DAY + 1)
                        .reasons())
                .isEmpty();
        assertThat(ledger.merge(Ledger.EMPTY, START + 37 * DAY).parts()).isEmpty();
    }

    @Test
    void droppedRowsConcernOnlyTheirNamespace() {
        assertThat(gaps(new Ledger(START, List.of(), Map.of(new Namespace("test"), START)), OptionalLong.empty(), START)
                        .reasons())
                .isEmpty();
        assertThat(gaps(new Ledger(START, List.of(), Map.of(Namespace.DEFAULT, START)), OptionalLong.empty(), START)
                        .reasons())
                .hasSize(1);
    }

    @Test
    void ledgersMergeInAnyOrderAndAKeptPartStaysKept() {
        Random random = new Random(1);
        for (int round = 0; round < 200; round++) {
            List<Part> parts = IntStream.range(0, 5)
                    .mapToObj(i -> new Part(
                            "a", START, List.of(State.values()).get(random.nextInt(4)), START + random.nextInt(3)))
                    .collect(Collectors.toList());
            Ledger merged = merged(parts);
            Collections.shuffle(parts, random);

            assertThat(merged(parts)).isEqualTo(merged);
            assertThat(merged.parts().get(0).state() == State.KEPT)
                    .isEqualTo(parts.stream().anyMatch(part -> part.state() == State.KEPT));
        }
    }

    private static Ledger merged(List<Part> parts) {
        return parts.stream().map(LedgerTest::of).reduce(Ledger.EMPTY, (some, other) -> some.merge(other, START));
    }

    @Test
    void aCrashLoopKeepsOnlyItsLatestLosses() {
        List<Part> crashes = IntStream.range(0, 2 * Ledger.PARTS_MAX)
                .mapToObj(i -> new Part("a", START + i, State.CRASHED, START + i))
                .toList();

        assertThat(of().with(crashes, START).parts())
                .hasSize(Ledger.PARTS_MAX)
                .contains(crashes.get(crashes.size() - 1));
    }
}
