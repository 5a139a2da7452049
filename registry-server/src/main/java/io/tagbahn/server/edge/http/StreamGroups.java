// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.netty.channel.EventLoop;
import io.tagbahn.server.edge.http.Events.Event;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * The streams of one event loop that wait for their next events. Those that would ask the same wait together, and it is
 * asked once for all of them.
 *
 * <p>They stay together from event to event, and nothing new is made for each that lasts: collections of the young
 * generation stop all threads, the longer the more old objects point to new ones. Belongs to the loop.
 */
// What is scheduled reports what fails to those who wait.
@SuppressWarnings("FutureReturnValueIgnored")
final class StreamGroups {

    /** How often a reader hears that the stream goes on. */
    private static final Duration HEARTBEAT = Duration.ofSeconds(15);

    /** For so long after an event the next is not asked for, and the longer the more streams there are to be told. */
    private static final Duration PAUSE = Duration.ofMillis(50);

    private static final Duration PAUSE_PER_STREAM = Duration.ofNanos(100_000);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(1);

    private final EventLoop loop;
    private final StreamScheduler turns;
    /** Those that wait at present; one whose members are being told is not among them. */
    private final Map<Place, Group> waiting = new HashMap<>();

    private final Map<Waiter, Group> groups = new HashMap<>();

    /** Is told in turns of the loop. */
    interface Waiter {
        /** @return whether it waits for the next one too */
        boolean arrived(Event event);

        /** Nothing more comes. */
        void failed(Throwable failure);
    }

    /** Where a stream stands. */
    private record Place(Object question, String token) {}

    /** Streams that go from place to place together. */
    private static final class Group {
        private final Events events;
        private final Set<Waiter> members = new LinkedHashSet<>();

        Group(Events events) {
            this.events = events;
        }
    }

    /** @param turns of that loop */
    StreamGroups(EventLoop loop, StreamScheduler turns) {
        this.loop = loop;
        this.turns = turns;
    }

    /** Has somebody told what comes behind a token, and behind that, until he has enough. */
    void add(Events events, String token, Waiter waiter) {
        Group alone = new Group(events);
        join(alone, waiter);
        await(alone, token);
    }

    /** Tells somebody nothing more. */
    void remove(Waiter waiter) {
        Group group = groups.remove(waiter);
        if (group != null) {
            group.members.remove(waiter);
        }
    }

    private void join(Group group, Waiter waiter) {
        group.members.add(waiter);
        groups.put(waiter, group);
    }

    private void await(Group group, String token) {
        if (group.members.isEmpty()) {
            return;
        }
        Place place = new Place(group.events.question(), token);
        Group there = waiting.putIfAbsent(place, group);
        if (there == null) {
            long pauseNanos =
                    Math.min(PAUSE_MAX.toNanos(), PAUSE.toNanos() + groups.size() * PAUSE_PER_STREAM.toNanos());
            loop.schedule(() -> turns.add(() -> ask(group, place)), pauseNanos, TimeUnit.NANOSECONDS);
        } else {
            group.members.forEach(member -> join(there, member));
        }
    }

    private void ask(Group group, Place place) {
        CompletionStage<Event> next;
        try {
            next = group.events.source().next(Optional.of(place.token()), HEARTBEAT);
        } catch (RuntimeException | Error e) { // else they would wait for ever
            next = CompletableFuture.failedFuture(e);
        }
        next.whenComplete((event, error) -> turns.add(() -> {
            waiting.remove(place);
            if (error == null) {
                tell(group, event);
            } else {
                fail(group, error);
            }
        }));
    }

    private void tell(Group group, Event event) {
        for (Waiter member : group.members) {
            turns.add(() -> {
                if (group.members.contains(member) && !member.arrived(event)) {
                    remove(member);
                }
            });
        }
        turns.add(() -> await(group, event.token()));
    }

    private void fail(Group group, Throwable failure) {
        for (Waiter member : List.copyOf(group.members)) {
            remove(member);
            turns.add(() -> member.failed(failure));
        }
    }
}
