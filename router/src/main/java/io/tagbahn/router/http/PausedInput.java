// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.tagbahn.router.RoutedCall;
import io.vertx.core.http.HttpVersion;

/** Reserves the memory of the chunks that Vert.x still reads and queues for a paused stream. */
final class PausedInput {

    private static final int QUEUED_BYTES = 512 << 10;

    /** The stream's flow-control window ends the reading sooner. */
    private static final int HTTP_2_QUEUED_BYTES = 128 << 10;

    private final RoutedCall call;
    private final long bytes;
    private final Runnable cutOff;
    private boolean isReserved;

    /**
     * @param length the length of the whole stream, or negative if it is unknown
     * @param cutOff ends the exchange if there is no memory
     */
    PausedInput(RoutedCall call, HttpVersion version, long length, Runnable cutOff) {
        long queued = version == HttpVersion.HTTP_2 ? HTTP_2_QUEUED_BYTES : QUEUED_BYTES;
        this.call = call;
        this.bytes = length < 0 ? queued : Math.min(length, queued);
        this.cutOff = cutOff;
    }

    /** Call it before the stream is paused. Returns false if it has cut off the exchange instead. */
    boolean reserve() {
        isReserved = isReserved || call.reserve(bytes);
        if (!isReserved) {
            cutOff.run();
        }
        return isReserved;
    }

    void release() {
        if (isReserved) {
            isReserved = false;
            call.release(bytes);
        }
    }
}
