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
 * @param persistent whether the registration has no lease: it is stored on disk and lasts until it is deregistered
 */
public record RegisterRequest(
        Instance instance,
        List<Tag> tags,
        Optional<Duration> lease,
        RegisterMode mode,
        OptionalLong generation,
        boolean persistent) {

    /** @throws InvalidArgument if the generation is less than 1, or a persistent registration has a lease or is partial */
    public RegisterRequest {
        if (generation.isPresent() && generation.getAsLong() < 1) {
            throw new InvalidArgument("generation", "must be at least 1, got " + generation.getAsLong());
        }
        if (persistent && lease.isPresent()) {
            throw new InvalidArgument("leaseMillis", "a persistent registration has no lease; omit one of the two");
        }
        if (persistent && mode != RegisterMode.REPLACE) {
            throw new InvalidArgument("mode", "must be replace for a persistent registration; send all its tags");
        }
        tags = TagsWithAxioms.copyOf(tags);
    }

    /** Creates a request for a registration with a lease. */
    public RegisterRequest(
            Instance instance, List<Tag> tags, Optional<Duration> lease, RegisterMode mode, OptionalLong generation) {
        this(instance, tags, lease, mode, generation, false);
    }

    /** Returns a request for a persistent registration whose generation the registry chooses. */
    public static RegisterRequest persistent(Instance instance, List<Tag> tags) {
        return new RegisterRequest(instance, tags, Optional.empty(), RegisterMode.REPLACE, OptionalLong.empty(), true);
    }
}
