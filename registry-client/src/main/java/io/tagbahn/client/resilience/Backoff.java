// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.resilience;

import io.tagbahn.annotation.Internal;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * The released name of {@link io.tagbahn.model.Backoff}, which nodes use too.
 *
 * @hidden
 */
@Internal
public record Backoff(Duration min, Duration max) {

    public Backoff {
        var unused = new io.tagbahn.model.Backoff(min, max); // validates
    }

    public Duration bound(int pausesBefore) {
        return new io.tagbahn.model.Backoff(min, max).bound(pausesBefore);
    }

    public Duration pause(int pausesBefore, RandomGenerator random) {
        return new io.tagbahn.model.Backoff(min, max).pause(pausesBefore, random);
    }
}
