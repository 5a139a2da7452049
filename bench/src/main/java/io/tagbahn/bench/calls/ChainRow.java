// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.calls;

/**
 * The result for one kind of request in one phase.
 *
 * @param contract whether the processes guard their calls
 * @param phase {@code before}, {@code slow} or {@code after}
 * @param kind {@code alone} (served by the front) or {@code chain} (needs the last process)
 */
public record ChainRow(boolean contract, String phase, String kind, CallLoad.Outcome outcome) {

    public long requests() {
        return outcome.requests();
    }

    public double errorShare() {
        return outcome.errorShare();
    }

    public double millis(double percentile) {
        return outcome.millis(percentile);
    }
}
