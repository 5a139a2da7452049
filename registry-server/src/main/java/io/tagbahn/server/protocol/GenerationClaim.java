// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import java.time.Duration;

/**
 * Asks a node to reserve one generation of an instance for one write.
 *
 * @param contentHash identifies the write, so that repeating it is no conflict
 * @param hold how long the write may take
 */
public record GenerationClaim(InstanceId id, long generation, long contentHash, Duration hold) {

    public static final Duration HOLD_MAX = Duration.ofSeconds(30);

    public GenerationClaim {
        if (hold.isNegative() || hold.compareTo(HOLD_MAX) > 0) {
            throw new InvalidArgument("holdMillis", "must be between 0 and " + HOLD_MAX.toMillis());
        }
    }
}
