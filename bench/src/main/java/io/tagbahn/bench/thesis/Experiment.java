// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

/** An operation that the benchmark times. */
public enum Experiment {
    /** Registers every name with its own call, in parallel. */
    REGISTER_SINGLE("T2", "single", "register, one name per call"),
    /** Registers the tags of one instance, thirty per call: the first call, then the rest in parallel. */
    REGISTER_BATCHES("T2", "batch30", "register, 30 tags per call"),
    /** Registers the tags of one instance in one call. */
    REGISTER_AT_ONCE("T2", "multi", "register, all tags in one call"),
    /** Looks up a hundred names, each with its own {@code discover}, in parallel. */
    DISCOVER_SINGLE("T3", "single", "discover, one name per call"),
    /** Looks up the same hundred names in one {@code tagDiscover}. */
    DISCOVER_AT_ONCE("T3", "multi", "discover, all names in one call"),
    /** Lists all entries with {@code serviceNames}. */
    LIST("T4", "multi", "list all entries"),
    /** The {@link ConsumerFlow}. The thesis describes it but has no table for it. */
    CONSUMER_FLOW("flow", "jena", "list, infer with Jena, fetch hosts");

    private final String table;
    private final String mode;
    private final String label;

    Experiment(String table, String mode, String label) {
        this.table = table;
        this.mode = mode;
        this.label = label;
    }

    /** The thesis's table that this experiment belongs to, or {@code flow}. */
    public String table() {
        return table;
    }

    /** The variant within the table. */
    public String mode() {
        return mode;
    }

    String label() {
        return label;
    }
}
