// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.netty.channel.EventLoop;
import io.tagbahn.server.edge.http.Events.Event;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The streams of one event loop that wait for their next events. Those that would ask the same wait together, and it is
 * asked once for all of them.
 *
 * <p>What waits outlives collections of the young generation, which stop all threads for as long as copying it takes:
 * a question for each of a thousand streams showed in the latency of lookups. Belongs to the loop.
 */
// What is scheduled reports what fails to those who wait.
@SuppressWarnings("FutureReturnValueIgnored")
final class StreamWaits {

    /** How often a reader hears that the stream goes on. */
    static final Duration HEARTBEAT = Duration.ofSeconds(15);

    /** For so long after an event the next is not asked for: what changes faster is merged. */
    static final Duration PAUSE = Duration.ofMillis(50);

    private final EventLoop loop;
    private final StreamTurns turns;
    private final Map<Place, Set<Waiter>> waiting = new HashMap<>();

    /** Is told one of the two for each time that it waits, in a turn of the loop. */
    interface Waiter {
        void arrived(Event event);

        void failed(Throwable failure);
    }

    /** Where a stream stands. */
    private record Place(Object question, String token) {}

    /** @param turns of that loop */
    StreamWaits(EventLoop loop, StreamTurns turns) {
        this.loop = loop;
        this.turns = turns;
    }

    /** Has somebody told what comes behind a token. */
    void add(Events events, String token, Waiter waiter) {
        waiting.computeIfAbsent(new Place(events.question(), token), place -> {
                    loop.schedule(() -> turns.add(() -> ask(events, place)), PAUSE.toNanos(), TimeUnit.NANOSECONDS);
                    return new LinkedHashSet<>();
                })
                .add(waiter);
    }

    /** Forgets one that waited, so that its connection doesn't stay in memory until the next event. */
    void remove(Events events, String token, Waiter waiter) {
        Set<Waiter> together = waiting.get(new Place(events.question(), token));
        if (together != null) {
            together.remove(waiter);
        }
    }

    private void ask(Events events, Place place) {
        CompletionStage<Event> next;
        try {
            next = events.source().next(Optional.of(place.token()), HEARTBEAT);
        } catch (RuntimeException | Error e) { // else they would wait for ever
            tell(place, null, e);
            return;
        }
        next.whenComplete((event, error) -> turns.add(() -> tell(place, event, error)));
    }

    private void tell(Place place, @Nullable Event event, @Nullable Throwable error) {
        for (Waiter waiter : Objects.requireNonNull(waiting.remove(place))) {
            turns.add(event != null ? () -> waiter.arrived(event) : () -> waiter.failed(Objects.requireNonNull(error)));
        }
    }
}
