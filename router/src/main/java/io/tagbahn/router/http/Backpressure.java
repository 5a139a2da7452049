// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.tagbahn.concurrent.Scheduler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import io.vertx.core.streams.WriteStream;
import org.jspecify.annotations.Nullable;

/** Pauses a source while its sink is full, and reports a sink that stays full for the stall timeout. */
final class Backpressure {

    /** A sink reports that it is full only after many more chunks, so their memory is reserved from this backlog on. */
    private static final int UNRESERVED_BYTES_MAX = 48 << 10;

    private final ProxyLoop loop;
    private final ReadStream<Buffer> source;
    private final WriteStream<Buffer> sink;
    private final PausedInput input;
    private final @Nullable Runnable stalled;
    private Scheduler.@Nullable Scheduled timer;
    private long unsentBytes;
    private boolean hasBacklog;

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
        int bytes = chunk.length();
        unsentBytes += bytes;
        sink.write(chunk).onComplete(done -> sent(bytes));
        if (unsentBytes > UNRESERVED_BYTES_MAX) {
            hasBacklog = true;
            if (!input.reserve(unsentBytes)) {
                return;
            }
        }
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

    private void sent(int bytes) {
        unsentBytes -= bytes;
        if (hasBacklog && unsentBytes == 0 && timer == null) {
            hasBacklog = false;
            input.release();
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
