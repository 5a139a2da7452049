// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import java.time.Duration;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * The pause that event loops make before they poll, as long as all calls are of a kind that is in no hurry.
 *
 * <p>Being woken costs a loop several times what a short call does; after a pause it finds many calls at once. Network cards
 * moderate their interrupts for the same reason. Any other call, in or out, ends the pauses of all loops for a while: it
 * has waited for one at most. May be used by many threads.
 */
public final class PollPause {

    /** How long no loop pauses after a call that is in a hurry: for its messages to other nodes, and for the next of its kind. */
    static final long HURRY_NANOS = Duration.ofMillis(50).toNanos();

    /** So exactly the time of such a call is known: all loops would otherwise write to one place with every call. */
    private static final long GRAIN_NANOS = Duration.ofMillis(1).toNanos();

    private final long lengthNanos;
    private final Set<String> patientMethods;
    private final BooleanSupplier wanted;
    private volatile long hurriedNanos;

    /**
     * Makes one.
     *
     * @param length zero for none
     * @param patientMethods those whose calls are in no hurry
     * @param wanted whether such calls come densely at present, and their callers don't wait for one before they send the next
     * @param nowNanos by the ticker of the loops
     */
    public PollPause(Duration length, Set<String> patientMethods, BooleanSupplier wanted, long nowNanos) {
        this.lengthNanos = length.toNanos();
        this.patientMethods = Set.copyOf(patientMethods);
        this.wanted = wanted;
        this.hurriedNanos = nowNanos;
    }

    public static PollPause none() {
        return new PollPause(Duration.ZERO, Set.of(), () -> false, 0);
    }

    /** A call has come, or is being made. */
    void called(String method, long nowNanos) {
        if (isNews(nowNanos) && !patientMethods.contains(method)) {
            hurriedNanos = nowNanos;
        }
    }

    /** Something has begun that takes further rounds until its call is known: a connection, or a long message. */
    void hurry(long nowNanos) {
        if (isNews(nowNanos)) {
            hurriedNanos = nowNanos;
        }
    }

    private boolean isNews(long nowNanos) {
        return lengthNanos > 0 && nowNanos - hurriedNanos > GRAIN_NANOS;
    }

    /**
     * How long a loop is to pause now; 0 for not at all.
     *
     * @param sleptNanos how long it slept in its last round, a pause included: one that is woken rarely has nothing to save
     */
    public long nanos(long sleptNanos, long nowNanos) {
        boolean pauses = sleptNanos < 2 * lengthNanos && nowNanos - hurriedNanos > HURRY_NANOS && wanted.getAsBoolean();
        return pauses ? lengthNanos : 0;
    }
}
