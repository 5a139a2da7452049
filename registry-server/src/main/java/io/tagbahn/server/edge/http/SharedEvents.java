// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.tagbahn.server.edge.http.Events.Data;
import io.tagbahn.server.edge.http.Events.Event;
import io.tagbahn.server.limits.CacheBudget;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.LinkedHashMap;

/**
 * An LRU cache of encoded events. Streams that send the same event share one buffer, so it is encoded and stored once
 * however slow the clients are. Thread-safe.
 *
 * <p>Events are keyed by content, so different queries can share them too.
 */
final class SharedEvents {

    /** The maximum number of cached events. */
    static final int EVENTS_MAX = 512;

    /** The maximum total size of cached events. A larger event is not cached. */
    static final int BYTES_MAX = Math.toIntExact(CacheBudget.EVENTS.bytesMax());

    private final ByteBufAllocator memory;
    /** In access order. */
    private final LinkedHashMap<Key, CachedEvent> cache = new LinkedHashMap<>(16, 0.75f, true);

    private int bytes;
    private long sweeps;
    private boolean closed;

    SharedEvents(ByteBufAllocator memory) {
        this.memory = memory;
    }

    /** An event's token, which is almost unique, and its content. */
    private record Key(String token, Object content) {
        @Override
        public int hashCode() {
            return token.hashCode(); // hashing the content could be slow
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Key key && token.equals(key.token) && content.equals(key.content);
        }
    }

    private static final class CachedEvent {
        private final ByteBuf bytes;
        private long usedAt;

        CachedEvent(ByteBuf bytes, long usedAt) {
            this.bytes = bytes;
            this.usedAt = usedAt;
        }
    }

    /** Returns the encoded event. The caller must release the buffer. */
    ByteBuf bytes(Event event, Data data) {
        Key key = new Key(event.token(), data.key());
        synchronized (this) {
            CachedEvent known = cache.get(key);
            if (known != null) {
                known.usedAt = sweeps;
                return known.bytes.retainedDuplicate();
            }
        }
        return store(key, encode(event, data));
    }

    private ByteBuf encode(Event event, Data data) {
        ByteBuffer json = Json.bytes(data.part());
        ByteBuf written = memory.directBuffer(json.remaining() + event.token().length() + 32);
        ByteBufUtil.writeUtf8(written, "id: " + event.token() + "\nevent: change\ndata: ");
        written.writeBytes(json);
        ByteBufUtil.writeUtf8(written, "\n\n");
        return written;
    }

    private synchronized ByteBuf store(Key key, ByteBuf written) {
        int length = written.readableBytes();
        if (closed || length > BYTES_MAX || cache.containsKey(key)) {
            return written;
        }
        cache.put(key, new CachedEvent(written, sweeps));
        bytes += length;
        for (Iterator<CachedEvent> eldest = cache.values().iterator();
                cache.size() > EVENTS_MAX || bytes > BYTES_MAX; ) {
            drop(eldest.next());
            eldest.remove();
        }
        return written.retainedDuplicate();
    }

    private void drop(CachedEvent dropped) {
        bytes -= dropped.bytes.readableBytes();
        dropped.bytes.release();
    }

    /** Evicts the events that have not been used since the sweep before last. */
    synchronized void sweep() {
        sweeps++;
        for (Iterator<CachedEvent> each = cache.values().iterator(); each.hasNext(); ) {
            CachedEvent present = each.next();
            if (sweeps - present.usedAt < 2) {
                return; // the remaining events were used more recently
            }
            drop(present);
            each.remove();
        }
    }

    /** Returns the number of cached events. */
    synchronized int count() {
        return cache.size();
    }

    /** Releases all events and stops caching. */
    synchronized void close() {
        closed = true;
        cache.values().forEach(this::drop);
        cache.clear();
    }
}
