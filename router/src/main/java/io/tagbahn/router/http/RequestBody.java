// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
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

        /** A body that was sent in parts has left the router, or its connection has failed. */
        void flushed();

        /** The trailers cannot be forwarded. */
        void malformed(IllegalArgumentException cause);

        /** The instance has stopped reading. */
        void stalled();
    }

    private final ProxyLoop loop;
    private final HttpServerRequest request;
    private final RequestHead head;
    /** Null if the request's framing allows none. */
    private final @Nullable Trailers trailers;

    private final PausedInput input;
    private final Observer observer;
    private final List<Buffer> retained = new ArrayList<>(0);
    private int reservedBytes;
    private boolean overflowed;
    private boolean replayable = true;
    private boolean ended;
    private @Nullable HttpClientRequest sink;
    private @Nullable Backpressure flow;

    RequestBody(ProxyLoop loop, HttpServerRequest request, RequestHead head, PausedInput input, Observer observer) {
        this.loop = loop;
        this.request = request;
        this.head = head;
        this.input = input;
        this.observer = observer;
        this.ended = head.length() == 0;
        boolean framed = request.version() == HttpVersion.HTTP_2 || head.length() == RequestHead.UNKNOWN_LENGTH;
        this.trailers = framed && !ended ? new Trailers(request) : null;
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
        } else if (replayable && overflowed && input.reserve()) {
            request.pause(); // until there is a connection
        }
    }

    private void end() {
        ended = true;
        try {
            if (trailers != null) {
                trailers.read();
            }
        } catch (IllegalArgumentException e) {
            observer.malformed(e);
            return;
        }
        if (sink != null) {
            endSending(sink);
        }
        observer.received();
    }

    /** Sends what has arrived, and then the rest as it arrives. */
    void sendTo(HttpClientRequest upstream) {
        boolean hasTrailers = trailers != null && (ended ? !trailers.isEmpty() : announcesTrailers());
        boolean chunked = request.version() != HttpVersion.HTTP_2 && head.length() == RequestHead.UNKNOWN_LENGTH;
        if (chunked || upstream.version() == HttpVersion.HTTP_2) {
            upstream.setChunked(true); // keeps Vert.x from adding a length
        } else if (hasTrailers) {
            upstream.headers().remove(HttpHeaders.CONTENT_LENGTH); // HTTP/1.1 has trailers only after chunks
        } else if (ended && retained.isEmpty() && head.length() != 0 && !head.isSafe()) {
            upstream.putHeader(HttpHeaders.CONTENT_LENGTH, "0"); // some servers require a length
        }
        if (ended && retained.size() <= 1 && !hasTrailers) {
            observer.sent();
            var _ = retained.isEmpty() ? upstream.end() : upstream.end(retained.get(0));
            forgetIfOverflowed();
            return;
        }
        upstream.setChunked(!upstream.headers().contains(HttpHeaders.CONTENT_LENGTH));
        Backpressure writer = new Backpressure(loop, request, upstream, input, head.grpc() ? null : observer::stalled);
        sink = upstream;
        flow = writer;
        if (retained.isEmpty()) {
            upstream.writeHead();
        }
        for (int i = 0; i < retained.size(); i++) { // a write may end the exchange, which clears the list
            writer.write(retained.get(i));
        }
        if (flow == null) {
            return;
        }
        if (ended) {
            endSending(upstream);
        }
        forgetIfOverflowed();
        if (!ended && !writer.isPaused()) {
            input.release();
            request.resume();
        }
    }

    private boolean announcesTrailers() {
        return request.headers().contains(ProxyHeaders.TRAILER);
    }

    private void endSending(HttpClientRequest upstream) {
        detach();
        observer.sent();
        (trailers == null ? upstream.end() : trailers.end(upstream)).onComplete(done -> observer.flushed());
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

    /** Returns whether an attempt is still being given the body. */
    boolean isSending() {
        return sink != null;
    }

    boolean isSendingTo(HttpClientRequest upstream) {
        return upstream.equals(sink);
    }
}
