// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A result of a scenario.
 *
 * @param figures numbers and strings by name; a name ends in its unit. The values of {@code what} and {@code which}
 *     identify the row, so they must stay the same between releases
 * @param aim the target, in words
 */
public record Finding(String scenario, Map<String, Object> figures, String aim, Outcome outcome) {

    /** Whether the target was met. */
    public enum Outcome {
        PASSED,
        FAILED,
        /** The scenario's prerequisites are missing. */
        SKIPPED
    }

    public Finding {
        figures = Collections.unmodifiableMap(new LinkedHashMap<>(figures));
    }

    static Finding of(String scenario, Figures figures, String aim, boolean reached) {
        return new Finding(scenario, figures.asMap(), aim, reached ? Outcome.PASSED : Outcome.FAILED);
    }

    static Finding skipped(String scenario, String reason) {
        return new Finding(scenario, Map.of("skipped", reason), "", Outcome.SKIPPED);
    }
}
