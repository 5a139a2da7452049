// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpServerRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Streams a request body to the current attempt, and retains its start so that another attempt can replay it. A body
 * that outgrows the replay buffer belongs to its attempt for good.
 */
final class RequestBody {

    static final int REPLAY_BYTES_MAX = 64 << 10;

    /** The memory that even a chunk of one byte takes. */
    private static final int CHUNK_COST_MIN = 128;

    /** Receives the events of a body. */
    interface Observer {
        /** The body has been sent in part and cannot be replayed. */
        void outgrown();

        /** The client has sent the last byte. */
        void received();

        /** The current attempt has been given the last byte. */
        void sent();

        /** The instance has stopped reading. */
        void stalled();
    }

    private final ProxyLoop loop;
    private final HttpServerRequest request;
    private final long length;
    private final Observer observer;
    private final List<Buffer> retained = new ArrayList<>(0);
    private int reservedBytes;
    private boolean overflowed;
    private boolean replayable = true;
    private boolean ended;
    private @Nullable HttpClientRequest sink;
    private @Nullable Backpressure flow;

    RequestBody(ProxyLoop loop, HttpServerRequest request, long length, Observer observer) {
        this.loop = loop;
        this.request = request;
        this.length = length;
        this.observer = observer;
        this.ended = length == 0;
        if (!ended) {
            request.handler(this::read).endHandler(done -> end());
        }
    }

    private void read(Buffer chunk) {
        if (chunk.length() == 0) {
            return;
        }
        if (replayable) {
            retained.add(chunk);
            int cost = Math.max(chunk.length(), CHUNK_COST_MIN);
            if (reservedBytes + cost <= REPLAY_BYTES_MAX && loop.reserveReplay(cost)) {
                reservedBytes += cost;
            } else {
                overflowed = true;
            }
        }
        if (flow != null) {
            flow.write(chunk);
            forgetIfOverflowed();
        } else if (replayable && overflowed) {
            request.pause(); // until there is a connection
        }
    }

    private void end() {
        ended = true;
        if (sink != null) {
            endSending(sink);
        }
        observer.received();
    }

    /** Sends what has arrived, and then the rest as it arrives. */
    void sendTo(HttpClientRequest upstream) {
        if (ended && retained.size() <= 1) {
            observer.sent();
            var unused = retained.isEmpty() ? upstream.end() : upstream.end(retained.get(0));
            forgetIfOverflowed();
            return;
        }
        upstream.setChunked(length == RequestHead.UNKNOWN_LENGTH);
        Backpressure writer = new Backpressure(loop, request, upstream, observer::stalled);
        sink = upstream;
        flow = writer;
        if (retained.isEmpty()) {
            upstream.writeHead();
        }
        retained.forEach(writer::write);
        if (ended) {
            endSending(upstream);
        }
        forgetIfOverflowed();
        if (!ended && !writer.isPaused()) {
            request.resume();
        }
    }

    private void endSending(HttpClientRequest upstream) {
        detach();
        observer.sent();
        upstream.end();
    }

    /** Stops sending to the current attempt. */
    void detach() {
        if (flow != null) {
            flow.stop();
        }
        flow = null;
        sink = null;
    }

    private void forgetIfOverflowed() {
        if (replayable && overflowed) {
            forget();
            observer.outgrown();
        }
    }

    /** Frees the replay buffer. */
    void forget() {
        replayable = false;
        retained.clear();
        loop.releaseReplay(reservedBytes);
        reservedBytes = 0;
    }

    /** Reads and drops the rest, so that the client gets to read the response. */
    void discard() {
        detach();
        forget();
        if (!ended) {
            request.resume();
        }
    }

    boolean isReplayable() {
        return replayable;
    }

    boolean isEnded() {
        return ended;
    }

    /** Returns whether the body is waiting for the instance, not for the client. */
    boolean isPaused() {
        return flow != null && flow.isPaused();
    }

    boolean isSendingTo(HttpClientRequest upstream) {
        return upstream.equals(sink);
    }
}
