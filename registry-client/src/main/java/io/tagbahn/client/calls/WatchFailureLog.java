// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import java.time.Duration;
import java.util.OptionalLong;

/** Refusals of a watch that follow one another, and are worth one line of the log together. */
final class WatchFailureLog {

    /**
     * A watch that is let in again tells nothing while its answer stays the same; one that is refused asks every few
     * seconds. So silence ends a spell too.
     */
    static final Duration QUIET = Duration.ofSeconds(30);

    private OptionalLong lastNanos = OptionalLong.empty();

    /** Notes a refusal, and says whether it is the first of a spell. */
    synchronized boolean refused(long nowNanos) {
        boolean first = lastNanos.isEmpty() || nowNanos - lastNanos.getAsLong() >= QUIET.toNanos();
        lastNanos = OptionalLong.of(nowNanos);
        return first;
    }

    synchronized void answered() {
        lastNanos = OptionalLong.empty();
    }
}
