// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Expires the client calls of one event loop at their deadlines. Wakes the loop only while calls are pending, and seldom if none is due soon. */
final class Deadlines {

    /** One instance per running loop, shared by all its client connections. */
    private static final Map<EventLoop, Deadlines> BY_LOOP = new ConcurrentHashMap<>();

    private final EventLoop loop;
    private final LongSupplier nanoTicker;
    private final DeadlineWheel wheel;
    private @Nullable Future<?> tick;
    private long tickAtNanos;

    /** Returns the deadlines of a loop. They are discarded when the loop terminates. Thread-safe. */
    static Deadlines of(EventLoop loop, LongSupplier nanoTicker) {
        return BY_LOOP.computeIfAbsent(loop, _ -> {
            loop.terminationFuture().addListener(terminated -> BY_LOOP.remove(loop));
            return new Deadlines(loop, nanoTicker);
        });
    }

    private Deadlines(EventLoop loop, LongSupplier nanoTicker) {
        this.loop = loop;
        this.nanoTicker = nanoTicker;
        wheel = new DeadlineWheel(nanoTicker.getAsLong());
    }

    EventLoop loop() {
        return loop;
    }

    void add(PendingCall<?> call) {
        if (wheel.size() == 0) {
            // Nothing was due while the wheel was empty.
            wheel.skipTo(nanoTicker.getAsLong());
        }
        wheel.add(call);
        if (tick == null || tickAtNanos - call.deadlineNanos > DeadlineWheel.TICK_NANOS) {
            scheduleTick();
        }
    }

    void remove(PendingCall<?> call) {
        wheel.remove(call);
    }

    private void scheduleTick() {
        if (tick != null) {
            tick.cancel(false);
        }
        tickAtNanos = wheel.nextNanos();
        tick = loop.schedule(this::tick, tickAtNanos - nanoTicker.getAsLong(), TimeUnit.NANOSECONDS);
    }

    private void tick() {
        tick = null;
        wheel.advance(nanoTicker.getAsLong(), PendingCall::expire);
        if (wheel.size() > 0) {
            scheduleTick();
        }
    }
}
