// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.concurrent;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** Shortens periodic waits at random, so that processes that have started together drift apart. Thread-safe. */
public final class Jitter {

    private static final Duration EXACT_WAIT_MAX = Duration.ofSeconds(1);
    private static final Duration SHORT_WAIT_MAX = Duration.ofSeconds(10);

    private final SplittableRandom random;

    public Jitter(long seed) {
        this.random = new SplittableRandom(seed);
    }

    /** Returns between 80 and 100% of an interval. */
    public static Duration shorten(Duration interval, RandomGenerator random) {
        return interval.minusNanos((long) (random.nextDouble() * interval.toNanos() / 5));
    }

    /** See {@link #shorten(Duration, RandomGenerator)}. */
    public synchronized Duration shorten(Duration interval) {
        return shorten(interval, random);
    }

    /** Shortens the wait of a long poll. A long wait loses up to half, because a wave of such polls must dissolve within a few rounds. */
    public synchronized Duration shortenPoll(Duration wait) {
        if (wait.compareTo(SHORT_WAIT_MAX) > 0) {
            return wait.minusNanos(random.nextLong(wait.toNanos() / 2));
        }
        return wait.compareTo(EXACT_WAIT_MAX) > 0 ? shorten(wait) : wait;
    }
}
