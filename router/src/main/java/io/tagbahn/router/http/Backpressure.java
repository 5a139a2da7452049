// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.tagbahn.concurrent.Scheduler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import io.vertx.core.streams.WriteStream;
import org.jspecify.annotations.Nullable;

/** Pauses a source while its sink is full, and reports a sink that stays full for the stall timeout. */
final class Backpressure {

    private final ProxyLoop loop;
    private final ReadStream<Buffer> source;
    private final WriteStream<Buffer> sink;
    private final PausedInput input;
    private final @Nullable Runnable stalled;
    private Scheduler.@Nullable Scheduled timer;

    /** @param stalled null if the sink may stay full for any time, as the receiver of a gRPC stream may */
    Backpressure(
            ProxyLoop loop,
            ReadStream<Buffer> source,
            WriteStream<Buffer> sink,
            PausedInput input,
            @Nullable Runnable stalled) {
        this.loop = loop;
        this.source = source;
        this.sink = sink;
        this.input = input;
        this.stalled = stalled;
    }

    void write(Buffer chunk) {
        sink.write(chunk);
        if (timer == null && sink.writeQueueFull() && input.reserve()) {
            timer = stalled == null ? () -> {} : loop.after(loop.limits.stallTimeout(), stalled);
            source.pause();
            sink.drainHandler(drained -> {
                if (timer != null) {
                    stop();
                    source.resume();
                }
            });
        }
    }

    boolean isPaused() {
        return timer != null;
    }

    /** Stops watching the sink. The source stays as it is. */
    void stop() {
        if (timer != null) {
            timer.cancel();
            timer = null;
            input.release();
        }
    }
}
