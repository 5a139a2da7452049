// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import java.time.Duration;

/**
 * Settings of the suspicion timeout, within which a suspect must refute.
 *
 * @param unit the base duration
 * @param minMultiplier the minimum timeout is {@code minMultiplier · max(1, log10 n) · unit} for n live members
 * @param maxMultiplier the timeout without confirmations, as a multiple of the minimum
 * @param confirmations independent confirmations that reduce the timeout to the minimum
 * @param refusedMultiplier replaces {@code minMultiplier} if the suspect's host refused a connection, which happens for
 *     an exited process but not for a slow or paused one
 * @param refusedMaxMultiplier replaces {@code maxMultiplier} in that case
 */
public record SuspicionConfig(
        Duration unit,
        int minMultiplier,
        int maxMultiplier,
        int confirmations,
        int refusedMultiplier,
        int refusedMaxMultiplier) {

    public static final SuspicionConfig DEFAULTS = new SuspicionConfig(Duration.ofMillis(500), 4, 6, 2, 1, 2);

    /**
     * Validates the settings.
     *
     * @throws io.tagbahn.model.InvalidArgument if a value is out of range
     */
    public SuspicionConfig {
        Validation.range("suspicion.unit", unit, Duration.ofMillis(10), Duration.ofMinutes(1));
        Validation.range("suspicion.minMultiplier", minMultiplier, 1, 100);
        Validation.range("suspicion.maxMultiplier", maxMultiplier, 1, 100);
        Validation.range("suspicion.confirmations", confirmations, 0, 16);
        Validation.range("suspicion.refusedMultiplier", refusedMultiplier, 1, minMultiplier);
        Validation.range("suspicion.refusedMaxMultiplier", refusedMaxMultiplier, 1, maxMultiplier);
    }

    /** Returns the minimum timeout for {@code members} live members. */
    long minNanos(int members, Evidence evidence) {
        double scale = Math.max(1.0, StrictMath.log10(Math.max(1, members)));
        int multiplier = switch (evidence) {
            case SILENT -> minMultiplier;
            case REFUSED -> refusedMultiplier;
        };
        return (long) (multiplier * scale * unit.toNanos());
    }

    /** Returns the maximum timeout for {@code members} live members. */
    long maxNanos(int members, Evidence evidence) {
        int multiplier = switch (evidence) {
            case SILENT -> maxMultiplier;
            case REFUSED -> refusedMaxMultiplier;
        };
        return multiplier * minNanos(members, evidence);
    }

    /**
     * Returns the confirmations to wait for, capped at the number of members other than the accuser and the suspect.
     */
    int wanted(int members) {
        return Math.max(0, Math.min(confirmations, members - 2));
    }
}
