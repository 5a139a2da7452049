// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.tagbahn.router.RoutedCall;
import io.vertx.core.http.HttpVersion;

/** Reserves the memory of the chunks that Vert.x queues for a slow receiver, and still reads for a paused stream. */
final class PausedInput {

    private static final int QUEUED_BYTES = 512 << 10;

    /** The stream's flow-control window ends the reading sooner. */
    private static final int HTTP_2_QUEUED_BYTES = 128 << 10;

    /** A tunnel queues as many reads as a response queues chunks, but a read has up to 64 KiB. */
    private static final int TUNNEL_QUEUED_BYTES = 2_304 << 10;

    private final RoutedCall call;
    private final long bytes;
    private final Runnable cutOff;
    private long reservedBytes;

    /**
     * @param length the length of the whole stream, or negative if it is unknown
     * @param cutOff ends the exchange if there is no memory
     */
    PausedInput(RoutedCall call, HttpVersion version, long length, Runnable cutOff) {
        this(
                call,
                Math.min(
                        length < 0 ? Long.MAX_VALUE : length,
                        version == HttpVersion.HTTP_2 ? HTTP_2_QUEUED_BYTES : QUEUED_BYTES),
                cutOff);
    }

    private PausedInput(RoutedCall call, long bytes, Runnable cutOff) {
        this.call = call;
        this.bytes = bytes;
        this.cutOff = cutOff;
    }

    static PausedInput ofTunnel(RoutedCall call, Runnable cutOff) {
        return new PausedInput(call, TUNNEL_QUEUED_BYTES, cutOff);
    }

    /** Call it before the stream is paused. Returns false if it has cut off the exchange instead. */
    boolean reserve() {
        return reserve(bytes);
    }

    /** Like {@link #reserve()}, for a backlog that has not paused the stream, and may never do so. */
    boolean reserve(long backlogBytes) {
        long missingBytes = Math.max(0, Math.min(backlogBytes, bytes) - reservedBytes);
        if (missingBytes > 0 && !call.reserve(missingBytes)) {
            cutOff.run();
            return false;
        }
        reservedBytes += missingBytes;
        return true;
    }

    void release() {
        call.release(reservedBytes);
        reservedBytes = 0;
    }
}
