// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A request to register an instance under a list of tags.
 *
 * @param tags the tags, excluding the service name, which is always registered too
 * @param lease how long the registration lasts without a heartbeat. The registry may clamp it, and uses its default if
 *     empty
 * @param generation orders the registrations of one instance, at least 1; chosen by the registry if empty
 */
public record RegisterRequest(
        Instance instance, List<Tag> tags, Optional<Duration> lease, RegisterMode mode, OptionalLong generation) {

    /** @throws InvalidArgument if the generation is less than 1 */
    public RegisterRequest {
        if (generation.isPresent() && generation.getAsLong() < 1) {
            throw new InvalidArgument("generation", "must be at least 1, got " + generation.getAsLong());
        }
        tags = List.copyOf(tags);
    }
}
