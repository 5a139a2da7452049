// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.security;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Replay protection: a sliding window of sequence numbers per sender, as in IPsec (RFC 4303, 3.4.3). Packets older than
 * the window are rejected.
 *
 * <p>Each update is gossiped a limited number of times, and replayed pings would use up those transmissions. Only
 * authenticated packets are recorded, so outsiders cannot fill the table. A packet captured before the receiver started
 * can be replayed once, until the keys are rotated.
 */
final class ReplayWindow {

    /** Most senders tracked, with LRU eviction. Each process start is a new sender. */
    static final int SENDERS_MAX = 8_192;

    /** Window size: how far the packets of one sender may be reordered. */
    static final int WIDTH = 1_024;

    private static final class Seen {
        private long highest = -1;
        private final long[] bits = new long[WIDTH / Long.SIZE];
    }

    private final Map<Long, Seen> senders = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, Seen> eldest) {
            return size() > SENDERS_MAX;
        }
    };

    /** Records a packet and returns false if it is a duplicate or older than the window. */
    boolean take(long sender, long number) {
        Seen seen = senders.computeIfAbsent(sender, first -> new Seen());
        if (number <= seen.highest - WIDTH) {
            return false;
        }
        if (number > seen.highest) {
            clear(seen, number);
            seen.highest = number;
        }
        int at = (int) (number % WIDTH);
        long bit = 1L << (at % Long.SIZE);
        if ((seen.bits[at / Long.SIZE] & bit) != 0) {
            return false;
        }
        seen.bits[at / Long.SIZE] |= bit;
        return true;
    }

    /** Clears the bits that the advancing window reuses. */
    private static void clear(Seen seen, long upTo) {
        long from = Math.max(seen.highest + 1, upTo - WIDTH + 1);
        for (long number = from; number <= upTo; number++) {
            int at = (int) (number % WIDTH);
            seen.bits[at / Long.SIZE] &= ~(1L << (at % Long.SIZE));
        }
    }

    int senders() {
        return senders.size();
    }
}
