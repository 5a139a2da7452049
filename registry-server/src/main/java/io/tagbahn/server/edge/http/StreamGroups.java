// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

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

/**
 * Groups the waiting event streams of one event loop, so that streams with the same query and token share one long
 * poll. Confined to the loop.
 *
 * <p>A group stays together from event to event, and no long-lived object is allocated per stream and event: references
 * from old objects to young ones lengthen garbage collection pauses.
 */
final class StreamGroups {

    /** The interval of keep-alive comments on an idle stream. */
    private static final Duration HEARTBEAT = Duration.ofSeconds(15);

    private final StreamScheduler scheduler;
    /** The groups that are waiting. A group is absent while an event is being delivered to it. */
    private final Map<Position, Group> waiting = new HashMap<>();

    private final Map<Waiter, Group> groups = new HashMap<>();

    /** A stream that waits for events. Called on the event loop. */
    interface Waiter {
        /** @return true to wait for the next event too */
        boolean arrived(Event event);

        /** Ends the stream with an error. */
        void failed(Throwable failure);
    }

    /** A stream's position. */
    private record Position(Object query, String token) {}

    /** Streams that advance together. */
    private static final class Group {
        private final Events events;
        private final Set<Waiter> members = new LinkedHashSet<>();

        Group(Events events) {
            this.events = events;
        }
    }

    StreamGroups(StreamScheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Delivers the events after the token to the waiter, until it declines or is removed. */
    void add(Events events, String token, Waiter waiter) {
        Group alone = new Group(events);
        join(alone, waiter);
        await(alone, token);
    }

    /** Stops delivering events to the waiter. */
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
        Position position = new Position(group.events.query(), token);
        Group there = waiting.putIfAbsent(position, group);
        if (there == null) {
            scheduler.add(() -> poll(group, position));
        } else {
            group.members.forEach(member -> join(there, member));
        }
    }

    private void poll(Group group, Position position) {
        CompletionStage<Event> next;
        try {
            next = group.events.source().next(Optional.of(position.token()), HEARTBEAT);
        } catch (RuntimeException | Error e) { // otherwise the streams would wait forever
            next = CompletableFuture.failedFuture(e);
        }
        next.whenComplete((event, error) -> scheduler.add(() -> {
            waiting.remove(position);
            if (error == null) {
                deliver(group, event);
            } else {
                fail(group, error);
            }
        }));
    }

    private void deliver(Group group, Event event) {
        for (Waiter member : group.members) {
            scheduler.add(() -> {
                if (group.members.contains(member) && !member.arrived(event)) {
                    remove(member);
                }
            });
        }
        // The next poll follows the last delivery, so the changes in the meantime become one event.
        scheduler.add(() -> await(group, event.token()));
    }

    private void fail(Group group, Throwable failure) {
        for (Waiter member : List.copyOf(group.members)) {
            remove(member);
            scheduler.add(() -> member.failed(failure));
        }
    }
}
