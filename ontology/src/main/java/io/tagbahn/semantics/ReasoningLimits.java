// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.model.InvalidArgument;
import java.time.Duration;

/**
 * Limits for one run of a reasoner. A run that exceeds either is stopped and fails.
 *
 * @param time wall-clock time, from 1 ms to one day
 * @param size facts in memory: the ontologies' triples, derived triples, and the rule engine's partial results. Large
 *     items count as several facts, so that one fact stands for about 200 bytes.
 */
public record ReasoningLimits(Duration time, int size) {

    /** The {@linkplain InvalidArgument#field field} of errors about the time limit. */
    public static final String TIME = "ReasoningLimits.time";

    /** The {@linkplain InvalidArgument#field field} of errors about the size limit. */
    public static final String SIZE = "ReasoningLimits.size";

    /** 60 seconds and one million facts. */
    public static final ReasoningLimits DEFAULT = new ReasoningLimits(Duration.ofSeconds(60), 1_000_000);

    /** @throws InvalidArgument if a limit is out of range */
    public ReasoningLimits {
        if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(Duration.ofDays(1)) > 0) {
            throw new InvalidArgument(TIME, "must be between 1 ms and 24 h");
        }
        if (size < 1) {
            throw new InvalidArgument(SIZE, "must be at least 1, but is " + size);
        }
    }

    public ReasoningLimits withTime(Duration newTime) {
        return new ReasoningLimits(newTime, size);
    }

    public ReasoningLimits withSize(int newSize) {
        return new ReasoningLimits(time, newSize);
    }
}
