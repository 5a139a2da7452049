// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.overload;

import java.util.List;

/**
 * The results of the overload benchmark.
 *
 * @param answerMicros CPU time per response when nothing is shed
 * @param refusalMicros CPU time per shed request
 * @param pinned whether nodes and load generators ran on separate cores
 */
public record OverloadResults(double answerMicros, double refusalMicros, boolean pinned, List<OverloadRow> rows) {

    public OverloadResults {
        rows = List.copyOf(rows);
    }

    /**
     * The best goodput of any load (including the closed loop) in the same mode, scaled to the machine's speed during
     * this row.
     */
    public double bestPerSecond(OverloadRow row) {
        return row.sustainedPerSecond()
                * rows.stream()
                        .filter(other -> other.enforced() == row.enforced() && other.manners() == row.manners())
                        .mapToDouble(OverloadRow::shareOfSustained)
                        .reduce(1, Math::max);
    }
}
