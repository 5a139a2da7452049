// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import java.util.HashSet;
import java.util.Set;

/**
 * The timeout within which a suspect must refute, counted from when this node learned of the suspicion. It starts at
 * the maximum and shrinks logarithmically with each independent confirmation (Lifeguard's LHA-Suspicion).
 */
final class Suspicion {

    private final int wanted;
    private final Set<String> accusers = new HashSet<>();
    private Evidence evidence;
    private long minNanos;
    private long maxNanos;
    private long startNanos;
    private boolean hastened;

    /**
     * Starts a suspicion.
     *
     * @param wanted confirmations, besides the first accuser, that reduce the timeout to the minimum
     */
    Suspicion(String accuser, Evidence evidence, long nowNanos, long minNanos, long maxNanos, int wanted) {
        this.evidence = evidence;
        this.minNanos = minNanos;
        this.maxNanos = maxNanos;
        this.wanted = wanted;
        this.startNanos = nowNanos;
        accusers.add(accuser);
    }

    /** Records an accuser and returns whether this is a new confirmation that was still needed. */
    boolean confirm(String accuser) {
        return accusers.size() <= wanted && accusers.add(accuser);
    }

    Evidence evidence() {
        return evidence;
    }

    /** Switches to the shorter timeouts of stronger evidence. The elapsed time still counts. */
    void strengthen(Evidence stronger, long shorterMinNanos, long shorterMaxNanos) {
        evidence = stronger;
        minNanos = shorterMinNanos;
        maxNanos = shorterMaxNanos;
    }

    /**
     * Switches to the minimum timeout, because another member's suspicion has already timed out.
     *
     * @return true on the first call
     */
    boolean hasten() {
        boolean first = !hastened;
        hastened = true;
        return first;
    }

    /** Extends the deadline by the time for which this process was paused. */
    void postpone(long nanos) {
        startNanos += nanos;
    }

    long deadlineNanos() {
        return startNanos + (hastened ? minNanos : timeoutNanos(accusers.size() - 1, wanted, minNanos, maxNanos));
    }

    /** {@code max − (max − min) · log(confirmations + 1) / log(wanted + 1)}, not below {@code min}. */
    static long timeoutNanos(int confirmations, int wanted, long minNanos, long maxNanos) {
        if (confirmations >= wanted) {
            return minNanos;
        }
        double share = StrictMath.log(confirmations + 1.0) / StrictMath.log(wanted + 1.0);
        return Math.max(minNanos, maxNanos - (long) (share * (maxNanos - minNanos)));
    }
}
