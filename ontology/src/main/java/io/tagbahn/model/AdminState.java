// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.List;

/**
 * The tokens and status overrides of a cluster, or a part of them, for a backup.
 *
 * @param tokens one opaque line for each token, with the hash of its secret
 */
public record AdminState(List<String> tokens, List<OverriddenStatus> overrides) {

    /** Most tokens and overrides together in one call. */
    public static final int PART_SIZE_MAX = 100;

    /** An operator's override of an instance's status. The reason may be empty. */
    public record OverriddenStatus(InstanceId id, InstanceStatus status, String reason) {}

    public AdminState {
        tokens = List.copyOf(tokens);
        overrides = List.copyOf(overrides);
    }

    /** Returns the number of tokens and overrides. */
    public int size() {
        return tokens.size() + overrides.size();
    }

    @Override
    public String toString() {
        return tokens.size() + " tokens, " + overrides.size() + " status overrides";
    }
}
