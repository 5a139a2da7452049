// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import java.time.Duration;
import java.util.OptionalLong;

/** Collapses consecutive authorization failures of a watch into one log line. */
final class WatchFailureLog {

    /**
     * A quiet period also ends a run of failures: a denied watch retries every few seconds, while one that is
     * authorized again reports nothing until its result changes.
     */
    static final Duration QUIET = Duration.ofSeconds(30);

    private OptionalLong lastNanos = OptionalLong.empty();

    /** Records a failure and returns whether it is the first of a run. */
    synchronized boolean refused(long nowNanos) {
        boolean first = lastNanos.isEmpty() || nowNanos - lastNanos.getAsLong() >= QUIET.toNanos();
        lastNanos = OptionalLong.of(nowNanos);
        return first;
    }

    synchronized void answered() {
        lastNanos = OptionalLong.empty();
    }
}
