// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.harness;

/** Receives a benchmark's progress. */
@FunctionalInterface
public interface Progress {

    /**
     * Reports progress.
     *
     * @param share fraction of the expected run time that is done, 0 to 1
     * @param now the current step
     */
    void at(double share, String now);
}
