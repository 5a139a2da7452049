// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

/**
 * Ends a search that takes too many steps. A step is about one hash lookup. Not thread-safe, except for {@link #NONE}.
 */
public final class WorkLimit {

    public static final WorkLimit NONE = new WorkLimit(0);

    /** Thrown when the steps are used up. It has no stack trace, so one instance serves all searches. */
    public static final class Exceeded extends RuntimeException {
        @SuppressWarnings("StaticAssignmentOfThrowable") // immutable, and thrown on a hot path
        private static final Exceeded INSTANCE = new Exceeded();

        private Exceeded() {
            super(null, null, false, false);
        }
    }

    private long stepsLeft;

    public WorkLimit(int steps) {
        this.stepsLeft = steps;
    }

    /** Call this before taking the steps. */
    public void spend(long steps) {
        if (this != NONE) {
            stepsLeft -= steps;
            if (stepsLeft < 0) {
                throw Exceeded.INSTANCE;
            }
        }
    }
}
