// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import io.tagbahn.model.Degree;
import io.tagbahn.model.MatchMode;

/**
 * Packs the quality of a match into a long that sorts best first.
 *
 * <p>From the most significant bit: degree (3 bits), steps (28), tag id (31), and whether the tag matched
 * {@linkplain #isOtherWay the other way} (1).
 */
public final class Score {

    static final long NONE = Long.MAX_VALUE;

    private static final Degree[] DEGREES = {Degree.EXACT, Degree.SPECIALISES, Degree.GENERALISES, Degree.OVERLAP};

    private Score() {}

    static long of(Degree degree, int steps, int tag, boolean otherWay) {
        return rank(degree) << 60 | (long) steps << 32 | (long) tag << 1 | (otherWay ? 1 : 0);
    }

    public static Degree degree(long score) {
        return DEGREES[(int) (score >>> 60)];
    }

    public static int steps(long score) {
        return (int) (score >>> 32) & 0x0FFFFFFF;
    }

    public static int tag(long score) {
        return (int) (score & 0xFFFFFFFFL) >>> 1;
    }

    /** Returns a degree's index in {@link #DEGREES}. */
    private static long rank(Degree degree) {
        return switch (degree) {
            case EXACT -> 0;
            case SPECIALISES -> 1;
            case GENERALISES -> 2;
            case OVERLAP -> 3;
        };
    }

    /** Returns whether a statement pattern matched swapped, or a concept pattern matched a statement's subject. */
    public static boolean isOtherWay(long score) {
        return (score & 1) == 1;
    }

    /** Inserts a tag id into a score that was computed for tag 0. */
    static long ofTag(long score, int tag) {
        return score | (long) tag << 1;
    }

    /** Scores a single position, for tag 0. */
    static long one(PositionFilter filter, int advertised, MatchMode mode, boolean otherWay) {
        if (filter.isExact(advertised)) {
            return of(Degree.EXACT, 0, 0, otherWay);
        }
        int up = filter.stepsUp(advertised);
        if (up >= 0 && mode != MatchMode.COVER) {
            return of(Degree.SPECIALISES, up, 0, otherWay);
        }
        int down = filter.stepsDown(advertised);
        return down >= 0 && mode != MatchMode.SPECIALISE ? of(Degree.GENERALISES, down, 0, otherWay) : NONE;
    }

    /** Scores a statement over its three positions. */
    static long three(PositionFilter[] filters, int[] advertised, MatchMode mode, int tag, boolean otherWay) {
        boolean exact = true;
        boolean narrower = true;
        boolean broader = true;
        int stepsUp = 0;
        int stepsDown = 0;
        int stepsMixed = 0;
        for (int i = 0; i < 3; i++) {
            if (filters[i].isExact(advertised[i])) {
                continue;
            }
            int up = filters[i].stepsUp(advertised[i]);
            int down = filters[i].stepsDown(advertised[i]);
            if (up < 0 && down < 0) {
                return NONE;
            }
            exact = false;
            narrower &= up >= 0;
            broader &= down >= 0;
            stepsUp += up;
            stepsDown += down;
            stepsMixed += up < 0 ? down : down < 0 ? up : Math.min(up, down);
        }
        if (exact) {
            return of(Degree.EXACT, 0, tag, otherWay);
        }
        if (narrower && mode != MatchMode.COVER) {
            return of(Degree.SPECIALISES, stepsUp, tag, otherWay);
        }
        if (broader && mode != MatchMode.SPECIALISE) {
            return of(Degree.GENERALISES, stepsDown, tag, otherWay);
        }
        return mode == MatchMode.ANY ? of(Degree.OVERLAP, stepsMixed, tag, otherWay) : NONE;
    }
}
