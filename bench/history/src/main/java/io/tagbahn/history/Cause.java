// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.history;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** A documented reason for refusals or marks. Without a call of {@link #ended}, it never ends. */
public final class Cause {

    /** What a cause may do to reads, mildest first. An empty result that is incomplete is refused, so that mark allows refusals too. */
    public enum Effect {
        /** Results may be marked as possibly holding dead instances. */
        DEAD_INSTANCES,
        /** {@linkplain History#listRecords Listings of records} may be incomplete. */
        INCOMPLETE_LISTINGS,
        /** Reads may be incomplete, except for {@linkplain History#readByName lookups by name}. */
        INCOMPLETE_QUERIES,
        /** Any read may be incomplete. */
        INCOMPLETE_READS
    }

    private final History history;
    private final Optional<String> node;
    private final Set<Effect> effects;
    private final long startNanos;
    private volatile long endNanos = Interval.NEVER;

    Cause(History history, Optional<String> node, Set<Effect> effects) {
        this.history = history;
        this.node = node;
        this.effects = effects;
        this.startNanos = history.nowNanos();
    }

    /** @param aftermath for how long from now its effects may still be seen */
    public void ended(Duration aftermath) {
        endNanos = history.nowNanos() + aftermath.toNanos();
    }

    boolean explains(Result result, Answer.Mark mark) {
        boolean allows = mark == Answer.Mark.EXPIRY_PAUSED
                ? effects.contains(Effect.DEAD_INSTANCES)
                : effects.stream().anyMatch(effect -> effect.compareTo(result.incompleteFrom()) >= 0);
        return allows
                && new Interval(startNanos, endNanos).overlaps(result.interval())
                && node.map(result::isFrom).orElse(true);
    }
}
