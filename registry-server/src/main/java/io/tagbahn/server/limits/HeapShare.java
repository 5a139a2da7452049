// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.limits;

/**
 * The shares of the heap for data whose items vary so much in size that their count does not bound their memory. Caches are in
 * the {@link CacheBudget} instead.
 */
public enum HeapShare {
    /** The status and weight overrides in effect, in all namespaces. */
    OVERRIDES(32),
    TOKENS(32),
    /** The waiting long polls, with their queries. */
    POLLS(4),
    /** The hints for all other nodes. */
    HINTS(64),
    /** The removed tags that are remembered for lookups in flight. */
    FORMER_POSTINGS(64);

    private final long bytesMax;

    HeapShare(int heapDivisor) {
        this.bytesMax = Runtime.getRuntime().maxMemory() / heapDivisor;
    }

    /** Returns the size of the share in this JVM. */
    public long bytesMax() {
        return bytesMax;
    }

    /** Describes the share for an error message. */
    public String describe() {
        return (bytesMax >> 10) + " KiB in this node's heap of "
                + (Runtime.getRuntime().maxMemory() >> 20) + " MiB";
    }
}
