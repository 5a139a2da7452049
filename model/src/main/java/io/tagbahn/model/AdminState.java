// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The tokens and overrides of a cluster, or a part of them, for a backup.
 *
 * @param tokens one opaque line for each token, with the hash of its secret
 * @param overrides the status overrides
 * @param weights the weight overrides
 * @param services the service for which each instance's overrides were set, where it is known; ids without an override are dropped
 */
public record AdminState(
        List<String> tokens,
        List<OverriddenStatus> overrides,
        List<OverriddenWeight> weights,
        Map<InstanceId, ServiceName> services) {

    /** Most tokens and overrides together in one call. */
    public static final int PART_SIZE_MAX = 100;

    /** An operator's override of an instance's status. The reason may be empty. */
    public record OverriddenStatus(InstanceId id, InstanceStatus status, String reason) {}

    /** An operator's override of an instance's weight. The reason may be empty. */
    public record OverriddenWeight(InstanceId id, int weight, String reason) {}

    public AdminState {
        tokens = List.copyOf(tokens);
        overrides = List.copyOf(overrides);
        weights = List.copyOf(weights);
        services = Stream.concat(
                        overrides.stream().map(OverriddenStatus::id),
                        weights.stream().map(OverriddenWeight::id))
                .distinct()
                .filter(services::containsKey)
                .collect(Collectors.toUnmodifiableMap(id -> id, services::get));
    }

    /** Creates a state whose overrides have no known services. */
    public AdminState(List<String> tokens, List<OverriddenStatus> overrides, List<OverriddenWeight> weights) {
        this(tokens, overrides, weights, Map.of());
    }

    /** Creates a state without weight overrides. */
    public AdminState(List<String> tokens, List<OverriddenStatus> overrides) {
        this(tokens, overrides, List.of());
    }

    /** Returns the number of tokens and overrides. */
    public int size() {
        return tokens.size() + overrides.size() + weights.size();
    }

    @Override
    public String toString() {
        return tokens.size() + " tokens, " + overrides.size() + " status overrides"
                + (weights.isEmpty() ? "" : ", " + weights.size() + " weight overrides");
    }
}
