// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos;

import java.util.List;

/** A fault to inject and the behaviour expected under it. */
interface Scenario {

    String name();

    /** Whether a quick run includes this scenario by default. */
    default boolean isShort() {
        return true;
    }

    /** Runs the scenario on fresh clusters. */
    List<Finding> run(ChaosRun run);
}
