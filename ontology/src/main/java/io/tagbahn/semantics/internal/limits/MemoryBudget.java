// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.limits;

/**
 * The memory that reading and compiling a document may use. The work announces what it is about to allocate, and the
 * budget stops it by throwing an unchecked exception, which reaches the caller unchanged.
 *
 * <p>The amounts are estimates on the high side. A budget is used by one thread at a time.
 */
public interface MemoryBudget {

    /** The estimated memory of one fact that a reasoner holds. */
    long FACT_BYTES = 200;

    /** Allows everything. */
    MemoryBudget UNLIMITED = new MemoryBudget() {
        @Override
        public void charge(long bytes) {
            // There is no limit to count against.
        }

        @Override
        public void require(long bytes) {
            // There is no limit to compare with.
        }
    };

    /** Counts memory that is about to be allocated and kept. */
    void charge(long bytes);

    /** Checks that there is room for memory that is needed briefly, or is charged later. It is not counted. */
    void require(long bytes);
}
