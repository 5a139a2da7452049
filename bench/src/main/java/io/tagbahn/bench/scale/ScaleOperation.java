// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.scale;

/** An operation whose cost is measured. */
public enum ScaleOperation {
    /** Replaces an instance and all its tags in one call. */
    REGISTER("register"),
    /** Renews one lease. */
    HEARTBEAT("heartbeat"),
    /** Looks up one tag. */
    DISCOVER_ONE("tagDiscover-one"),
    /** Looks up all tags of an instance in one call. */
    DISCOVER_ALL("tagDiscover-all");

    private final String label;

    ScaleOperation(String label) {
        this.label = label;
    }

    /** The name used in tables and plots. */
    public String label() {
        return label;
    }
}
