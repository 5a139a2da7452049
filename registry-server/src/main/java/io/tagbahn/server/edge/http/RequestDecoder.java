// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.util.ReferenceCountUtil;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * A request decoder that can be paused. Pipelined requests stay undecoded until the current one is done, so a
 * connection buffers at most one read of them.
 */
final class RequestDecoder extends HttpRequestDecoder {

    private final IntConsumer arrived;
    private boolean paused;
    private boolean decoding;
    private boolean dropping;

    /** @param arrived receives the size of each read before it is decoded */
    RequestDecoder(int headBytesMax, int chunkBytesMax, IntConsumer arrived) {
        super(new HttpDecoderConfig()
                .setMaxInitialLineLength(headBytesMax)
                .setMaxHeaderSize(headBytesMax)
                .setMaxChunkSize(chunkBytesMax)
                .setStrictLineParsing(true)
                .setUseRfc9112TransferEncoding(true));
        this.arrived = arrived;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        if (dropping) {
            ReferenceCountUtil.release(message);
            return;
        }
        if (message instanceof ByteBuf bytes && bytes.isReadable()) {
            arrived.accept(bytes.readableBytes());
        }
        decoding = true;
        try {
            super.channelRead(context, message);
        } finally {
            decoding = false;
        }
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws Exception {
        if (!paused) {
            super.decode(context, in, out);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (event instanceof ChannelInputShutdownEvent) {
            context.fireUserEventTriggered(event); // the superclass would discard the pipelined requests
        } else {
            super.userEventTriggered(context, event);
        }
    }

    /** Returns true if all input has been decoded, except perhaps an incomplete request. */
    boolean needsInput() {
        return !paused && !decoding;
    }

    /** Rejects Content-Length combined with chunked encoding, which enables request smuggling. */
    @Override
    protected void handleTransferEncodingChunkedWithContentLength(HttpMessage message) {
        throw new IllegalArgumentException(
                "a request must not have both content-length and transfer-encoding: chunked");
    }

    /** Discards all further input. */
    void drop() {
        paused = true;
        dropping = true;
    }

    boolean isPaused() {
        return paused;
    }

    void pause() {
        paused = true;
    }

    /** Resumes decoding, starting with the buffered input. */
    void resume(ChannelHandlerContext context) throws Exception {
        paused = false;
        if (!decoding && !dropping) {
            channelRead(context, Unpooled.EMPTY_BUFFER);
            channelReadComplete(context);
        }
    }
}
