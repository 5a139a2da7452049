// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.netty.channel.EventLoop;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The work of all streams of one event loop, done a little at a time: a change that thousands of streams tell doesn't
 * hold up requests on the same loop until all have told it.
 *
 * <p>Nor does it hold up other threads: a loop that works for milliseconds on end keeps a lookup waiting for its
 * processor. So turns are as short as the work that waits allows, with rests between them. Work comes from any thread, no more at a time than a piece for each stream.
 */
// A turn reports what fails by itself.
@SuppressWarnings("FutureReturnValueIgnored")
final class StreamScheduler {

    /** What is done before whatever else the loop has to do. */
    static final int PIECES_MAX = 64;

    /** No piece is begun that long after the first one of its turn. */
    static final long TURN_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(1);

    private static final int PIECES_MIN = 3;

    /** A turn does one more piece for so many that wait: a thousand streams have told a change in 0.1 s. */
    private static final int WAITING_PER_PIECE = 16;

    /** After each turn but a full one: then there is no time to spare. */
    private static final long REST_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final EventLoop loop;
    private final LongSupplier ticker;
    private final Consumer<Throwable> failed;
    private final Queue<Runnable> waiting = new LinkedBlockingQueue<>();
    private final AtomicBoolean isDue = new AtomicBoolean();

    /** @param failed is told of pieces that throw; the others are done all the same */
    StreamScheduler(EventLoop loop, LongSupplier ticker, Consumer<Throwable> failed) {
        this.loop = loop;
        this.ticker = ticker;
        this.failed = failed;
    }

    /** Pieces that are still to be done. */
    int waiting() {
        return waiting.size();
    }

    /** Has a piece of work done on the loop, in the order of the calls; not where the loop has stopped. */
    void add(Runnable piece) {
        waiting.add(piece);
        if (isDue.compareAndSet(false, true)) {
            try {
                loop.execute(this::turn);
            } catch (RejectedExecutionException stopped) {
                waiting.clear(); // with the loop all of its connections have ended
                isDue.set(false);
            }
        }
    }

    private void turn() {
        long beganNanos = ticker.getAsLong();
        int pieces = Math.min(PIECES_MAX, PIECES_MIN + waiting.size() / WAITING_PER_PIECE);
        for (int i = 0; i < pieces && ticker.getAsLong() - beganNanos < TURN_NANOS_MAX; i++) {
            Runnable piece = waiting.poll();
            if (piece == null) {
                break;
            }
            try {
                piece.run();
            } catch (RuntimeException | Error e) {
                failed.accept(e);
            }
        }
        isDue.set(false);
        if (!waiting.isEmpty() && isDue.compareAndSet(false, true)) {
            boolean wasFull = pieces == PIECES_MAX || ticker.getAsLong() - beganNanos >= TURN_NANOS_MAX;
            loop.schedule(this::turn, wasFull ? 0 : REST_NANOS, TimeUnit.NANOSECONDS);
        }
    }
}
