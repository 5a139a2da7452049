// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Flushes the connections of one event loop together, once it has handled the requests that arrived together. Confined
 * to the loop.
 *
 * <p>A write to a socket runs enough kernel code to evict the request path from the CPU's caches, so alternating the
 * two is slower. There is no timer: responses are sent as soon as the loop has nothing else to read.
 */
final class FlushBatch {

    /** Bounds the number of requests for which a finished response waits. */
    static final int CONNECTIONS_MAX = 32;

    private final EventLoop loop;
    private final Deque<Channel> pending = new ArrayDeque<>(CONNECTIONS_MAX);
    private boolean scheduled;

    FlushBatch(EventLoop loop) {
        this.loop = loop;
    }

    void add(Channel channel) {
        if (channel.equals(pending.peekLast())) {
            return;
        }
        pending.add(channel);
        if (pending.size() >= CONNECTIONS_MAX || loop.isShuttingDown()) {
            flush();
        } else if (!scheduled) {
            scheduled = true;
            loop.execute(() -> {
                scheduled = false;
                flush();
            });
        }
    }

    /** A flush can resume a connection, which then adds itself again. That flush waits for the next batch. */
    private void flush() {
        for (int left = pending.size(); left > 0 && !pending.isEmpty(); left--) {
            pending.remove().flush();
        }
    }
}
