// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import io.tagbahn.server.watch.Subscription.Reader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Lets a busy node gather more changes into each response. Confined to the {@link WatchHub} thread.
 *
 * <p>Every response brings a new poll, so the watchers of a changing service can keep a node from the registrations that
 * they are waiting for. While the node is busy, a poll therefore stays open for a minimum time, and then gets the newest result.
 * A poll that has already waited for that long gets a change at once, as every poll does on a node that is not busy.
 */
final class ResponsePacer {

    private static final Duration HOLD_PER_READER = Duration.ofNanos(200_000);
    private static final Duration HOLD_MAX = Duration.ofSeconds(5);

    /** Responses per tick that may leave before their time because the node is no longer busy. */
    private static final int EARLY_MAX = 500;

    /** A result that a reader has yet to receive. */
    record Held(Subscription subscription, Reader reader, WatchAnswer result) {}

    private final BooleanSupplier isBusy;
    /** The limit on readers bounds its size. */
    private final Map<Reader, Held> held = new LinkedHashMap<>();

    private boolean busy;
    private long holdNanos;

    ResponsePacer(BooleanSupplier isBusy) {
        this.isBusy = isBusy;
    }

    /** Returns whether the result is held back. It then replaces any earlier one for the reader. */
    boolean holds(Subscription subscription, Reader reader, WatchAnswer result, long nowNanos) {
        boolean isWaiting = reader.token.isPresent() && !reader.wait.isZero() && !reader.waitElapsed;
        if (!busy || !isWaiting || isDue(reader, nowNanos)) {
            return false;
        }
        held.put(reader, new Held(subscription, reader, result));
        return true;
    }

    private boolean isDue(Reader reader, long nowNanos) {
        return nowNanos - reader.arrivedNanos >= holdNanos;
    }

    Optional<Held> remove(Reader reader) {
        return Optional.ofNullable(held.remove(reader));
    }

    /** Adapts to the node's load, and returns the results to send now. */
    List<Held> tick(int readers, long nowNanos) {
        busy = isBusy.getAsBoolean();
        holdNanos = Math.min(HOLD_MAX.toNanos(), readers * HOLD_PER_READER.toNanos());
        List<Held> released = new ArrayList<>();
        for (Held each : held.values()) {
            if (isDue(each.reader(), nowNanos) || (!busy && released.size() < EARLY_MAX)) {
                released.add(each);
            }
        }
        return released;
    }
}
