// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

/**
 * Lifeguard's local health multiplier. A score of 0 is healthy; at a higher score this node suspects itself of being
 * slow, so it probes less often and waits longer for acks.
 */
final class LocalHealth {

    private final int max;
    private int score;

    LocalHealth(int max) {
        this.max = max;
    }

    void better() {
        worse(-1);
    }

    void worse(int by) {
        score = Math.max(0, Math.min(max, score + by));
    }

    int score() {
        return score;
    }

    long scaled(long nanos) {
        return nanos * (score + 1);
    }
}
