// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

/** The direct pings that a running member has recently failed to answer in time. */
final class PingLoss {

    private static final int WINDOW = Long.SIZE;

    /** A pause of either node costs fewer pings than this, and so does a network that loses one packet in a hundred. */
    private static final int MISSES_TO_WARN = 8;

    private static final int MISSES_TO_RECOVER = 1;

    /** One bit for each ping, which is set for a miss. The latest ping is the lowest bit. */
    private long history;

    private int pings;
    private boolean high;

    /** Records a ping, and returns true if that has changed {@link #isHigh}. */
    boolean record(boolean missed) {
        history = (history << 1) | (missed ? 1 : 0);
        pings = Math.min(WINDOW, pings + 1);
        boolean wasHigh = high;
        high = wasHigh ? misses() > MISSES_TO_RECOVER : misses() >= MISSES_TO_WARN;
        return high != wasHigh;
    }

    boolean isHigh() {
        return high;
    }

    int misses() {
        return Long.bitCount(history);
    }

    int pings() {
        return pings;
    }
}
