// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.calls;

import io.tagbahn.bench.paired.Spread;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The result for one routing policy.
 *
 * @param situation {@code usual}, or {@code overload}: one local instance cannot handle the whole load
 * @param rounds the policies of one situation and rate took turns, round by round
 */
public record AffinityRow(Route route, String situation, double ratePerSecond, List<CallLoad.Outcome> rounds) {

    public AffinityRow {
        rounds = List.copyOf(rounds);
    }

    public long completed() {
        return total().requests() - errors();
    }

    public long errors() {
        return total().errors();
    }

    public double meanMillis() {
        return total().meanMillis();
    }

    public double millis(double percentile) {
        return total().millis(percentile);
    }

    /** Returns by how many percent the mean latency is below that of another row, as the median over the rounds. */
    double percentBelow(AffinityRow other) {
        return Spread.of(IntStream.range(0, rounds.size())
                        .mapToDouble(round -> 100
                                - 100
                                        * rounds.get(round).meanMillis()
                                        / other.rounds.get(round).meanMillis()))
                .median();
    }

    private CallLoad.Outcome total() {
        return rounds.stream().reduce(CallLoad.Outcome::plus).orElseThrow();
    }
}
