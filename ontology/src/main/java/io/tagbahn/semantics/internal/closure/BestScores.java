// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import java.util.Arrays;

/**
 * Selects the best {@linkplain Score scores} without sorting the others. Whenever the buffer fills, it drops the worse
 * half and from then on rejects everything as bad. A tag that matches both ways keeps the better score.
 */
final class BestScores {

    private final int limit;

    /** Twice the limit, because a tag can have two scores. */
    private final long kept;

    private long[] found = new long[16];
    private int size;
    private long worstWanted = Score.NONE - 1;
    private boolean hasOtherWay;

    BestScores(int limit) {
        this.limit = limit;
        this.kept = 2L * limit;
    }

    /** Returns false if the score, and so every worse one, cannot be among the best. */
    boolean add(long score) {
        if (score > worstWanted) {
            return false;
        }
        if (size == found.length && size >= 2 * kept) {
            Arrays.sort(found);
            size = (int) kept;
            worstWanted = found[size - 1];
        } else if (size == found.length) {
            found = Arrays.copyOf(found, size * 2);
        }
        found[size++] = score;
        hasOtherWay |= Score.isOtherWay(score);
        return true;
    }

    long[] bestFirst() {
        Arrays.sort(found, 0, size);
        int distinct = size;
        if (hasOtherWay) {
            IntMap seen = new IntMap(size);
            distinct = 0;
            for (int i = 0; i < size; i++) {
                if (seen.get(Score.tag(found[i])) == IntMap.ABSENT) {
                    seen.put(Score.tag(found[i]), i);
                    found[distinct++] = found[i];
                }
            }
        }
        return Arrays.copyOf(found, Math.min(distinct, limit));
    }
}
