// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.CompositeByteBuf;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Collects the body of a connection's current request, within the port's memory limit. Confined to the event loop. */
final class RequestBody {

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();

    private final AtomicLong portBytes;
    private final long portBytesMax;
    private @Nullable CompositeByteBuf parts;
    private int reserved;

    /** @param portBytes the bytes that all bodies of the port hold */
    RequestBody(AtomicLong portBytes, long portBytesMax) {
        this.portBytes = portBytes;
        this.portBytesMax = portBytesMax;
    }

    /** Counts bytes against the limit until {@link #release}. Returns false if they do not fit. */
    boolean reserve(int bytes) {
        if (portBytes.addAndGet(bytes) > portBytesMax) {
            portBytes.addAndGet(-bytes);
            return false;
        }
        reserved += bytes;
        return true;
    }

    void add(ByteBuf part) {
        if (parts == null) {
            parts = part.alloc().compositeBuffer(1_024);
        }
        // Copy: a retained slice would pin the whole read buffer, which is not counted.
        parts.addComponent(true, part.copy());
    }

    /** Returns a heap copy of the whole body, which stays valid after the connection closes. */
    ByteBuffer finish(ByteBuf last) {
        CompositeByteBuf earlier = parts;
        if (earlier == null) {
            return last.isReadable() ? ByteBuffer.wrap(ByteBufUtil.getBytes(last)) : NOTHING;
        }
        byte[] bytes = ByteBufUtil.getBytes(earlier.addComponent(true, last.retain()));
        earlier.release();
        parts = null;
        return ByteBuffer.wrap(bytes);
    }

    void release() {
        if (parts != null) {
            parts.release();
            parts = null;
        }
        portBytes.addAndGet(-reserved);
        reserved = 0;
    }
}
