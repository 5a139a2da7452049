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
 * Groups the waiting event streams of one event loop, so that streams with the same query and token share one long
 * poll. Confined to the loop.
 *
 * <p>A group stays together from event to event, and no long-lived object is allocated per stream and event: references
 * from old objects to young ones lengthen garbage collection pauses.
 */
// Scheduled tasks report their failures to the waiting streams.
@SuppressWarnings("FutureReturnValueIgnored")
final class StreamGroups {

    /** The interval of keep-alive comments on an idle stream. */
    private static final Duration HEARTBEAT = Duration.ofSeconds(15);

    /**
     * The delay between a change and the next poll. It grows with the number of streams. It begins when all streams have a
     * whole result, but when the first has a delta: sending deltas takes time only because the scheduler spreads them out.
     */
    private static final Duration PAUSE = Duration.ofMillis(50);

    private static final Duration PAUSE_PER_STREAM = Duration.ofNanos(100_000);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(1);

    private final EventLoop loop;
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

    /** @param scheduler the scheduler of the same loop */
    StreamGroups(EventLoop loop, StreamScheduler scheduler) {
        this.loop = loop;
        this.scheduler = scheduler;
    }

    /** Delivers the events after the token to the waiter, until it declines or is removed. */
    void add(Events events, String token, Waiter waiter) {
        Group alone = new Group(events);
        join(alone, waiter);
        await(alone, token, 0);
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

    private void await(Group group, String token, long pauseNanos) {
        if (group.members.isEmpty()) {
            return;
        }
        Position position = new Position(group.events.query(), token);
        Group there = waiting.putIfAbsent(position, group);
        if (there == null) {
            loop.schedule(() -> scheduler.add(() -> poll(group, position)), pauseNanos, TimeUnit.NANOSECONDS);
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
                deliver(group, event, !event.token().equals(position.token()));
            } else {
                fail(group, error);
            }
        }));
    }

    private void deliver(Group group, Event event, boolean changed) {
        for (Waiter member : group.members) {
            scheduler.add(() -> {
                if (group.members.contains(member) && !member.arrived(event)) {
                    remove(member);
                }
            });
        }
        long pauseNanos = Math.min(PAUSE_MAX.toNanos(), PAUSE.toNanos() + groups.size() * PAUSE_PER_STREAM.toNanos());
        boolean isDelta = event.data().filter(Events.Data::isDelta).isPresent();
        long beganNanos = scheduler.nanos();
        scheduler.add(() -> {
            long passedNanos = isDelta ? scheduler.nanos() - beganNanos : 0;
            await(group, event.token(), changed ? Math.max(0, pauseNanos - passedNanos) : 0);
        });
    }

    private void fail(Group group, Throwable failure) {
        for (Waiter member : List.copyOf(group.members)) {
            remove(member);
            scheduler.add(() -> member.failed(failure));
        }
    }
}
