// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A registered instance, whether or not lookups return it.
 *
 * @param instance the instance, with its effective status and weight
 * @param tags sorted, without the service name
 * @param failing whether a failing health check keeps the instance out of lookups
 * @param reason why the health check does not pass or else why the status is overridden, if either is known
 * @param generation the registration's generation, or 0 if the node is too old to report it
 * @param statusOverride the operator's override, if there is one. A node of an earlier release reports neither this
 *     component nor the next two
 * @param failingSince since when the health check has kept the instance out of lookups
 * @param lease the length of the lease; zero for a persistent registration
 * @param weightOverride present if the instance's weight is an operator's
 */
public record ListedInstance(
        Instance instance,
        List<String> tags,
        boolean failing,
        Optional<String> reason,
        long generation,
        Optional<OverrideInfo> statusOverride,
        Optional<Instant> failingSince,
        Optional<Duration> lease,
        Optional<WeightInfo> weightOverride) {

    /**
     * An operator's override of an instance's status.
     *
     * @param changedBy who set it, for people to read: the caller's own name, and its token's id or its address
     */
    public record OverrideInfo(
            InstanceStatus status, Optional<String> reason, Optional<String> changedBy, Optional<Instant> changedAt) {}

    /**
     * An operator's override of an instance's weight.
     *
     * @param ownWeight the weight with which the instance registered, which applies again once the override is cleared
     * @param changedBy who set it, as in {@link OverrideInfo}
     */
    public record WeightInfo(
            int ownWeight, Optional<String> reason, Optional<String> changedBy, Optional<Instant> changedAt) {}

    public ListedInstance {
        tags = List.copyOf(tags);
    }

    /** Returns the weight with which the instance registered. */
    public int ownWeight() {
        return weightOverride.map(WeightInfo::ownWeight).orElse(instance.weight());
    }
}
