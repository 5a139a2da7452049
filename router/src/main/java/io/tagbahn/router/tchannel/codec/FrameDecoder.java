// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel.codec;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;

/**
 * Cuts a byte stream into {@link Frame}s. Raises {@link ProtocolViolation} at the first malformed frame, and discards
 * everything after it.
 */
public final class FrameDecoder extends ByteToMessageDecoder {

    /** The size and the type, which is enough to reject most other protocols without waiting for a whole frame. */
    private static final int PREFIX_BYTES = 3;

    private boolean started;
    private boolean broken;

    /** Returns the bytes received of a frame that is not complete yet. */
    public int pendingBytes() {
        return actualReadableBytes();
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (broken) {
            in.skipBytes(in.readableBytes());
            return;
        }
        if (in.readableBytes() < PREFIX_BYTES) {
            return;
        }
        try {
            int size = in.getUnsignedShort(in.readerIndex());
            checkPrefix(size, in.getUnsignedByte(in.readerIndex() + Short.BYTES));
            if (in.readableBytes() >= size) {
                out.add(FrameReader.read(in.readSlice(size)));
                started = true;
            }
        } catch (ProtocolViolation e) {
            broken = true;
            in.skipBytes(in.readableBytes());
            context.fireExceptionCaught(e);
        }
    }

    private void checkPrefix(int size, int type) {
        if (!started && type != FrameType.INIT_REQUEST && type != FrameType.INIT_RESPONSE && type != FrameType.ERROR) {
            throw new ProtocolViolation("expected a TChannel init frame, got frame type " + type);
        }
        if (size < FrameType.HEADER_BYTES) {
            throw new ProtocolViolation("frame size must be at least " + FrameType.HEADER_BYTES + ", got " + size);
        }
    }
}
