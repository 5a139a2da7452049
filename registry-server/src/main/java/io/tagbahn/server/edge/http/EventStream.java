// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.server.edge.http.Events.Event;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A stream of events to one reader, in the form of the HTML standard (section 9.2, server-sent events).
 *
 * <p>The next event is asked for when the reader has taken the one before: a slow reader misses what comes and goes
 * meanwhile, and costs no more memory than one event. Belongs to the loop of its connection.
 */
final class EventStream implements StreamGroups.Waiter {

    private static final byte[] COMMENT = ":\n\n".getBytes(StandardCharsets.US_ASCII);

    private final Channel channel;
    private final Events events;
    private final SharedEvents shared;
    private final StreamGroups waits;
    private final Sink sink;
    /** The token of the last event, while the reader has not taken enough for another. */
    private @Nullable String heldAt;

    private boolean ended;

    /** Where a stream goes. */
    interface Sink {
        void send(ByteBuf bytes, boolean isEvent);

        /** Nothing more comes. */
        void end();
    }

    /** @param waits of the loop of the channel */
    EventStream(Channel channel, Events events, SharedEvents shared, StreamGroups waits, Sink sink) {
        this.channel = channel;
        this.events = events;
        this.shared = shared;
        this.waits = waits;
        this.sink = sink;
    }

    /** Sends the first event, which was asked for already, and goes on. */
    void begin(Event first) {
        if (arrived(first)) {
            waits.add(events, first.token(), this);
        }
    }

    /** Goes on if it has waited for its reader, who has taken enough. */
    void goOn() {
        if (!ended && heldAt != null) {
            waits.add(events, heldAt, this);
            heldAt = null;
        }
    }

    @Override
    public boolean arrived(Event event) {
        Optional<Events.Data> data = event.data();
        ByteBuf bytes;
        try {
            bytes = data.isPresent() ? shared.bytes(event, data.get()) : Unpooled.wrappedBuffer(COMMENT);
        } catch (RuntimeException | Error e) { // else the stream would go on without this event
            failed(e);
            return false;
        }
        sink.send(bytes, data.isPresent());
        if (!channel.isWritable()) {
            heldAt = event.token();
        }
        return !ended && heldAt == null;
    }

    @Override
    public void failed(Throwable failure) {
        if (ended) {
            return;
        }
        Throwable cause = Futures.cause(failure);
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
        waits.remove(this);
    }
}
