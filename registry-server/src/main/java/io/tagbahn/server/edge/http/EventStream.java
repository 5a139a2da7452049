// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.RegistryException;
import io.tagbahn.net.UnsentResponses;
import io.tagbahn.server.edge.http.Events.Event;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A stream of server-sent events (HTML standard, section 9.2) to one client. Confined to the connection's event loop.
 *
 * <p>The next event is requested only when the channel is writable. A slow client therefore skips intermediate states,
 * and holds at most one event in memory.
 */
final class EventStream implements StreamGroups.Waiter {

    static final String TYPE = HttpCall.EVENTS + "; charset=utf-8";

    /** A browser keeps the delay for all later reconnections, so it must not be tiny. */
    private static final long RETRY_MILLIS_MIN = 1_000;

    private static final byte[] COMMENT = ":\n\n".getBytes(StandardCharsets.US_ASCII);

    private final Channel channel;
    private final Events events;
    private final SharedEvents shared;
    private final StreamGroups groups;
    private final UnsentResponses.Reader reader;
    private final Sink sink;
    /** The token of the last event, while the stream is paused by backpressure. */
    private @Nullable String pausedAt;

    private boolean ended;

    /** The destination of a stream. */
    interface Sink {
        void send(ByteBuf bytes, boolean isEvent);

        /** Ends the response. */
        void end();
    }

    /** @param groups the stream groups of the channel's event loop */
    EventStream(
            Channel channel,
            Events events,
            SharedEvents shared,
            StreamGroups groups,
            UnsentResponses.Reader reader,
            Sink sink) {
        this.reader = reader;
        this.channel = channel;
        this.events = events;
        this.shared = shared;
        this.groups = groups;
        this.sink = sink;
    }

    /** Sends an event that has already been fetched, and waits for the next. */
    void begin(Event first) {
        if (!ended && arrived(first)) {
            groups.add(events, first.token(), this);
        }
    }

    /** Resumes the stream if it was paused by backpressure. */
    void resume() {
        if (!ended && pausedAt != null) {
            groups.add(events, pausedAt, this);
            pausedAt = null;
        }
    }

    @Override
    public boolean arrived(Event event) {
        Optional<Events.Data> data = event.data();
        ByteBuf bytes;
        try {
            bytes = data.isPresent() ? shared.bytes(event, data.get()) : Unpooled.wrappedBuffer(COMMENT);
        } catch (RuntimeException | Error e) { // end the stream instead of silently skipping this event
            failed(e);
            return false;
        }
        if (!reader.admitsWatch(bytes)) {
            reader.awaitRoom(bytes.capacity(), () -> begin(event));
            bytes.release();
            return false;
        }
        sink.send(bytes, data.isPresent());
        if (!channel.isWritable()) {
            pausedAt = event.token();
        }
        return !ended && pausedAt == null;
    }

    @Override
    public void failed(Throwable failure) {
        if (ended) {
            return;
        }
        Throwable cause = Futures.cause(failure);
        Problems.Problem problem = cause instanceof RegistryException error ? Problems.of(error) : Problems.failed();
        sink.send(Unpooled.wrappedBuffer(problemEvent(problem)), false);
        end();
    }

    /**
     * Returns a stream that only reports a transient problem. A browser reconnects after that, but gives up for good
     * after any status other than 200.
     */
    static WebResponse retryLater(Problems.Problem problem) {
        return new WebResponse(200, TYPE, problemEvent(problem), Map.of());
    }

    private static ByteBuffer problemEvent(Problems.Problem problem) {
        long retryMillis = Math.max(
                RETRY_MILLIS_MIN, problem.retryAfter().map(Duration::toMillis).orElse(0L));
        return StandardCharsets.UTF_8.encode(
                (problem.isTransient() ? "retry: " + retryMillis + "\n" : "") + "event: problem\ndata: "
                        + StandardCharsets.UTF_8.decode(problem.response().body()) + "\n\n");
    }

    /** Ends the stream cleanly. The client can resume with its last token on any node. */
    void end() {
        if (!ended) {
            abandon();
            sink.end();
        }
    }

    /** Stops the stream without writing, because the client has disconnected. */
    void abandon() {
        ended = true;
        groups.remove(this);
    }
}
