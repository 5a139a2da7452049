// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.server.edge.http.Events.Event;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/**
 * A stream of events to one reader, in the form of the HTML standard (section 9.2, server-sent events).
 *
 * <p>The next event is asked for when the reader has taken the one before: a slow reader misses what comes and goes
 * meanwhile, and costs no more memory than one event. Belongs to the loop of its connection.
 */
final class EventStream implements StreamWaits.Waiter {

    private static final byte[] COMMENT = ":\n\n".getBytes(StandardCharsets.US_ASCII);

    private final Channel channel;
    private final Events events;
    private final SharedEvents shared;
    private final StreamWaits waits;
    private final Sink sink;
    private String token = "";
    /** Until the next event has been sent; the first is asked for before the stream is made. */
    private boolean waiting = true;

    private boolean ended;

    /** Where a stream goes. */
    interface Sink {
        void send(ByteBuf bytes, boolean isEvent);

        /** Nothing more comes. */
        void end();
    }

    /** @param waits of the loop of the channel */
    EventStream(Channel channel, Events events, SharedEvents shared, StreamWaits waits, Sink sink) {
        this.channel = channel;
        this.events = events;
        this.shared = shared;
        this.waits = waits;
        this.sink = sink;
    }

    /** Goes on if it has waited for its reader. */
    void goOn() {
        if (!ended && !waiting && channel.isWritable()) {
            waiting = true;
            waits.add(events, token, this);
        }
    }

    @Override
    public void arrived(Event event) {
        if (ended) {
            return;
        }
        token = event.token();
        Optional<Events.Data> data = event.data();
        ByteBuf bytes;
        try {
            bytes = data.isPresent() ? shared.bytes(event, data.get()) : Unpooled.wrappedBuffer(COMMENT);
        } catch (RuntimeException e) {
            failed(e);
            return;
        }
        sink.send(bytes, data.isPresent());
        waiting = false;
        goOn();
    }

    @Override
    public void failed(Throwable failure) {
        if (ended) {
            return;
        }
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        Problems.Problem problem = cause instanceof RegistryException error ? Problems.of(error) : Problems.failed();
        String retry = cause instanceof Overloaded busy
                ? "retry: " + busy.retryAfter().orElse(Duration.ofSeconds(1)).toMillis() + "\n"
                : "";
        ByteBuf bytes = channel.alloc().buffer(256);
        ByteBufUtil.writeUtf8(bytes, retry + "event: problem\ndata: ");
        bytes.writeBytes(problem.response().body());
        ByteBufUtil.writeUtf8(bytes, "\n\n");
        sink.send(bytes, false);
        end();
    }

    /** Ends it in order; the reader may come back with its last token, here or elsewhere. */
    void end() {
        if (!ended) {
            abandon();
            sink.end();
        }
    }

    /** The reader is gone. */
    void abandon() {
        ended = true;
        waits.remove(events, token, this);
    }
}
