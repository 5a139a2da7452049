// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.client.internal.config.Ranges;
import java.time.Duration;

/**
 * Limits of client-side inference ({@link SemanticIndex}) and of {@link RegistryClient#allNames}. A value outside its
 * range causes an {@link IllegalArgumentException}.
 *
 * @param tagsMaxAge how long an index uses its tags without asking for changes; 0 to 24 h, default 0, which asks for
 *     every query
 * @param entriesMax maximum number of entries to fetch, if they leave a quarter of the heap free;
 *     1 to 100,000,000, default 1,000,000
 * @param tagsPerCallMax matching tags whose instances are looked up in one call; 1 to 1,000,000, default 10,000
 * @param callTimeout deadline of each call, which may carry up to 16 MB; 1 ms to 10 min, default 5 s
 * @param timeout deadline of a whole query, including all calls and the inference; 1 ms to 1 h, default 30 s
 */
public record InferenceConfig(
        Duration tagsMaxAge, int entriesMax, int tagsPerCallMax, Duration callTimeout, Duration timeout) {

    public InferenceConfig {
        Ranges.check("inference.tagsMaxAge", tagsMaxAge, Duration.ZERO, Duration.ofHours(24));
        Ranges.check("inference.entriesMax", entriesMax, 1, 100_000_000);
        Ranges.check("inference.tagsPerCallMax", tagsPerCallMax, 1, 1_000_000);
        Ranges.check("inference.callTimeout", callTimeout, Duration.ofMillis(1), Duration.ofMinutes(10));
        Ranges.check("inference.timeout", timeout, Duration.ofMillis(1), Duration.ofHours(1));
    }

    /** Returns the defaults, which are listed with the record's components. */
    public static InferenceConfig defaults() {
        return new InferenceConfig(Duration.ZERO, 1_000_000, 10_000, Duration.ofSeconds(5), Duration.ofSeconds(30));
    }

    public InferenceConfig withTagsMaxAge(Duration newAge) {
        return new InferenceConfig(newAge, entriesMax, tagsPerCallMax, callTimeout, timeout);
    }

    public InferenceConfig withEntriesMax(int newMax) {
        return new InferenceConfig(tagsMaxAge, newMax, tagsPerCallMax, callTimeout, timeout);
    }

    public InferenceConfig withTagsPerCallMax(int newMax) {
        return new InferenceConfig(tagsMaxAge, entriesMax, newMax, callTimeout, timeout);
    }

    public InferenceConfig withCallTimeout(Duration newTimeout) {
        return new InferenceConfig(tagsMaxAge, entriesMax, tagsPerCallMax, newTimeout, timeout);
    }

    public InferenceConfig withTimeout(Duration newTimeout) {
        return new InferenceConfig(tagsMaxAge, entriesMax, tagsPerCallMax, callTimeout, newTimeout);
    }
}
