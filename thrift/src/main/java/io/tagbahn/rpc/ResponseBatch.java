// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.tagbahn.net.UnsentResponses;
import io.tagbahn.rpc.codec.BufferProtocol;
import io.tagbahn.rpc.codec.MessageTooLong;
import java.util.Optional;
import org.apache.thrift.TApplicationException;
import org.apache.thrift.TException;
import org.apache.thrift.TSerializable;
import org.apache.thrift.protocol.TMessage;
import org.apache.thrift.protocol.TMessageType;
import org.jspecify.annotations.Nullable;

/** Batches the encoded responses of one connection into one buffer before writing it to the channel. */
final class ResponseBatch {

    /** The buffer is written to the channel once it reaches this size. */
    private static final int BATCH_BYTES = 1 << 16;

    private static final int BATCH_BYTES_FIRST = 512;
    private static final int FLUSHED_EARLY_MAX = 32;

    private final ServerShared shared;
    private final Channel channel;
    private final UnsentResponses.Reader reader;
    private @Nullable ByteBuf batch;
    private boolean unflushed;
    private int flushedEarly;
    /** Initial size of the next buffer, based on the last one, because growing a buffer copies it. */
    private int likelyBytes = BATCH_BYTES_FIRST;

    ResponseBatch(ServerShared shared, Channel channel, UnsentResponses.Reader reader) {
        this.shared = shared;
        this.reader = reader;
        this.channel = channel;
    }

    /**
     * Returns whether all responses have been flushed. A full buffer that was written but not flushed still counts as
     * pending.
     */
    boolean isEmpty() {
        return batch == null && !unflushed;
    }

    /**
     * Adds a response. One that is too long or cannot be encoded is replaced by an error, as is that of a read without room.
     *
     * @return false, without adding it, if it is the result of a watch that must wait for room
     */
    boolean add(CallInFlight call, TSerializable reply, WireForm form) {
        ByteBuf out = batch;
        if (out == null) {
            out = channel.alloc().directBuffer(likelyBytes);
            batch = out;
        }
        int start = out.writerIndex();
        try {
            append(out, call, reply, form);
        } catch (MessageTooLong e) {
            out.writerIndex(start);
            shared.counters.repliesTooLong.increment();
            appendError(out, call, "response of " + call.method + " would be a " + e.getMessage(), form);
        } catch (TException | RuntimeException e) {
            out.writerIndex(start);
            shared.counters.handlerFailures.increment();
            shared.logFailure(call.method, e);
            appendError(out, call, call.method + " failed", form);
        }
        if (out.writerIndex() - start > UnsentResponses.SMALL_BYTES_MAX) {
            int size = out.capacity();
            if (shared.hook.isWatch(call.method) && !reader.admitsWatch(size)) {
                call.responseBytes = size;
                discard(out, start);
                return false;
            }
            Optional<? extends TSerializable> refusal = shared.hook.noRoomResponse(call.method);
            if (refusal.isPresent() && !reader.admitsRead(size)) {
                discard(out, start);
                return add(call, refusal.get(), form);
            }
        }
        if (out.readableBytes() >= BATCH_BYTES) {
            write();
        }
        return true;
    }

    /** Removes the last response, and frees its memory. */
    private void discard(ByteBuf out, int start) {
        batch = start == 0 ? null : channel.alloc().directBuffer(start).writeBytes(out, 0, start);
        out.release();
    }

    private void append(ByteBuf out, CallInFlight call, TSerializable reply, WireForm form) throws TException {
        int start = out.writerIndex();
        if (form.framed()) {
            out.writeInt(0);
        }
        BufferProtocol protocol = shared.protocol(form.compact());
        protocol.writeTo(out);
        try {
            byte type = reply instanceof TApplicationException ? TMessageType.EXCEPTION : TMessageType.REPLY;
            protocol.writeMessageBegin(new TMessage(call.method, type, call.sequenceId));
            reply.write(protocol);
            protocol.writeMessageEnd();
        } finally {
            protocol.done();
        }
        if (form.framed()) {
            out.setInt(start, out.writerIndex() - start - Integer.BYTES);
        }
    }

    private void appendError(ByteBuf out, CallInFlight call, String message, WireForm form) {
        try {
            append(out, call, new TApplicationException(TApplicationException.INTERNAL_ERROR, message), form);
        } catch (TException e) {
            throw new IllegalStateException("cannot encode the error response of " + call.method, e);
        }
    }

    /** Writes the batch to the channel without flushing. */
    @SuppressWarnings("FutureReturnValueIgnored")
    void write() {
        ByteBuf out = batch;
        if (out != null) {
            batch = null;
            unflushed = true;
            likelyBytes = Math.max(BATCH_BYTES_FIRST, Math.min(2 * BATCH_BYTES, out.readableBytes() / 8 * 9));
            shared.counters.bytesOut.add(out.readableBytes());
            reader.write(out, out).addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
        }
    }

    /** Writes and flushes all responses. */
    void flush() {
        flushedEarly = 0;
        write();
        unflushed = false;
        channel.flush();
    }

    /**
     * Flushes a full buffer while its bytes are still in the CPU cache. After {@link #FLUSHED_EARLY_MAX} in a row,
     * buffers pile up instead, which pauses this connection and lets others run.
     */
    void flushFull() {
        if (unflushed && flushedEarly < FLUSHED_EARLY_MAX) {
            flushedEarly++;
            unflushed = false;
            channel.flush();
        }
    }

    void release() {
        ByteBuf out = batch;
        batch = null;
        if (out != null) {
            out.release();
        }
    }
}
