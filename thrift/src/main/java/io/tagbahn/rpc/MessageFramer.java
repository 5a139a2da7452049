// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.tagbahn.rpc.codec.MessageLimits;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Splits a connection's bytes into messages, however they are fragmented.
 *
 * <p>Memory is allocated only for received bytes, never for an announced length, and messages are read in place. Usage:
 * call {@link #add}; then, while {@link #next} is true, read {@link #message} and call {@link #consumed}.
 */
final class MessageFramer {

    private static final int KEPT_BYTES_MIN = 256;
    private static final int LENGTH_BYTES = 4;

    private final ByteBufAllocator allocator;
    private final MessageLimits limits;
    private @Nullable WireForm form;
    private @Nullable MessageScanner scanner;
    private @Nullable ByteBuf pending;

    /** True while the buffer's reader and writer indexes delimit one message. */
    private boolean open;

    private int messageStart;
    private int messageEnd;
    private int bytesEnd;

    /** Creates a framer that detects the wire form from the first bytes. */
    MessageFramer(ByteBufAllocator allocator, MessageLimits limits) {
        this.allocator = allocator;
        this.limits = limits;
    }

    MessageFramer(ByteBufAllocator allocator, MessageLimits limits, WireForm form) {
        this(allocator, limits);
        use(form);
    }

    private void use(WireForm recognised) {
        form = recognised;
        if (!recognised.framed()) {
            scanner = new MessageScanner(recognised.compact(), limits);
        }
    }

    /** Returns the connection's wire form, or empty until it has been detected. */
    Optional<WireForm> form() {
        return Optional.ofNullable(form);
    }

    /** Takes ownership of received bytes. */
    void add(ByteBuf bytes) {
        ByteBuf kept = pending;
        if (kept == null) {
            pending = bytes;
            return;
        }
        if (open) {
            throw new IllegalArgumentException("bytes added while a message is being read");
        }
        int more = bytes.readableBytes();
        if (kept.refCnt() > 1 || kept.isReadOnly() || kept.writableBytes() < more) {
            int have = kept.readableBytes();
            ByteBuf larger = allocator.buffer(Math.max(have + more, Math.min(2 * have, have + limits.frameBytesMax())));
            larger.writeBytes(kept);
            kept.release();
            kept = larger;
            pending = larger;
        }
        kept.writeBytes(bytes);
        bytes.release();
    }

    /** Returns whether a complete message is available. */
    boolean next() throws BrokenStream {
        if (open) {
            return true;
        }
        ByteBuf bytes = pending;
        if (bytes == null) {
            return false;
        }
        if (form == null) {
            ProtocolDetector.recognise(bytes, limits.frameBytesMax()).ifPresent(this::use);
            if (form == null) {
                return false;
            }
        }
        int start = bytes.readerIndex();
        messageStart = start;
        MessageScanner unframed = scanner;
        int length;
        if (unframed != null) {
            length = unframed.scan(bytes);
            if (length < 0) {
                return false;
            }
            unframed.reset();
        } else {
            length = frameLength(bytes);
            start += LENGTH_BYTES;
            if (length < 0) {
                return false;
            }
        }
        open = true;
        bytesEnd = bytes.writerIndex();
        messageEnd = start + length;
        bytes.setIndex(start, messageEnd);
        return true;
    }

    /** Returns the length of the first frame, or -1 if it is incomplete. */
    private int frameLength(ByteBuf bytes) throws BrokenStream {
        int count = bytes.readableBytes();
        if (count < LENGTH_BYTES) {
            return -1;
        }
        int start = bytes.readerIndex();
        int length = bytes.getInt(start);
        if (length <= 0 || length > limits.frameBytesMax()) {
            throw new BrokenStream(
                    CloseReason.PROTOCOL_ERROR,
                    "frame size must be between 1 and " + limits.frameBytesMax() + " bytes, got " + length);
        }
        return count - LENGTH_BYTES < length ? -1 : length;
    }

    /** Returns the current message, delimited by the buffer's reader and writer indexes. */
    ByteBuf message() {
        ByteBuf bytes = pending;
        if (bytes == null || !open) {
            throw new IllegalStateException("no message");
        }
        return bytes;
    }

    /** Returns whether the header of an invalid message is complete, so that an error response can be sent. */
    boolean hasHeader() {
        return scanner != null && scanner.headerComplete();
    }

    /** Returns the unconsumed bytes, or null if there are none. */
    @Nullable
    ByteBuf rest() {
        return pending;
    }

    /** Discards the current message. */
    void consumed() {
        ByteBuf bytes = message();
        open = false;
        bytes.setIndex(messageEnd, bytesEnd);
        if (!bytes.isReadable()) {
            release();
        }
    }

    /** Leaves the current message to be returned again later. */
    void putBack() {
        message().setIndex(messageStart, bytesEnd);
        open = false;
    }

    /** Returns the number of buffered bytes that have not been returned as a message. */
    int partialBytes() {
        ByteBuf bytes = pending;
        return bytes == null || open ? 0 : bytes.readableBytes();
    }

    /** Returns the memory in use, in bytes. */
    int heldBytes() {
        ByteBuf bytes = pending;
        return bytes == null ? 0 : bytes.capacity();
    }

    /** Moves a small remainder out of a large buffer, so that a waiting connection uses little memory. */
    void trim() {
        ByteBuf bytes = pending;
        if (bytes == null || open) {
            return;
        }
        int have = bytes.readableBytes();
        if (bytes.capacity() > KEPT_BYTES_MIN && have < bytes.capacity() / 4) {
            ByteBuf smaller = allocator.buffer(Math.max(KEPT_BYTES_MIN, 2 * have));
            smaller.writeBytes(bytes);
            bytes.release();
            pending = smaller;
        }
    }

    void release() {
        ByteBuf bytes = pending;
        pending = null;
        open = false;
        if (bytes != null) {
            bytes.release();
        }
    }
}
