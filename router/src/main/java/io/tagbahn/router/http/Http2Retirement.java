// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AttributeKey;
import io.vertx.core.http.HttpClientRequest;

/**
 * Replaces an HTTP/2 connection to an instance before it can fail the streams that share it. A GOAWAY from either side
 * takes the connection out of the pool, and it is closed after its last stream.
 */
final class Http2Retirement extends Http2ConnectionAdapter {

    /**
     * The cancellations of many clients add up on one connection, and servers take too many for an attack. Netty's
     * default is to close the connection after 200 in 30 s.
     */
    private static final int RESETS_MAX = 100;
    /** Half of the stream identifiers that a connection has. */
    private static final int STREAM_ID_MAX = 1 << 30;

    private static final AttributeKey<Http2Retirement> KEY = AttributeKey.valueOf(Http2Retirement.class, "retirement");

    private final ChannelHandlerContext context;
    private final Http2ConnectionHandler codec;
    private final Http2Connection connection;
    private int resets;

    private Http2Retirement(ChannelHandlerContext context, Http2ConnectionHandler codec) {
        this.context = context;
        this.codec = codec;
        this.connection = codec.connection();
    }

    static void install(ChannelHandlerContext context, Http2ConnectionHandler codec) {
        Http2Retirement retirement = new Http2Retirement(context, codec);
        context.channel().attr(KEY).set(retirement);
        codec.connection().addListener(retirement);
    }

    /** Cancels a request, unless its stream has already ended. */
    static void cancel(HttpClientRequest request) {
        Http2Retirement retirement =
                Pipelines.context(request.connection()).channel().attr(KEY).get();
        if (!retirement.context.channel().isActive()) {
            return;
        }
        int id = (int) request.streamId();
        Http2Stream stream = id < 0 ? null : retirement.connection.stream(id);
        if (stream != null && !stream.isHeadersSent()) {
            return; // Netty is closing it, and a reset of a stream that the instance never saw would end the connection
        }
        // Vert.x never returns the pool slot of a stream that was not started.
        if (id < 0 || (stream != null && ++retirement.resets >= RESETS_MAX)) {
            retirement.retire();
        }
        request.cancel();
    }

    @Override
    public void onStreamAdded(Http2Stream stream) {
        if (stream.id() > STREAM_ID_MAX) {
            retire();
        }
    }

    /** Sends GOAWAY after the requests that have already been given this connection. */
    private void retire() {
        context.executor().execute(() -> {
            if (!isRetired() && context.channel().isActive()) {
                var _ = codec.goAway(
                        context, 0, Http2Error.NO_ERROR.code(), Unpooled.EMPTY_BUFFER, context.newPromise());
                context.flush();
                closeIfDrained();
            }
        });
    }

    @Override
    public void onGoAwayReceived(int lastStreamId, long errorCode, ByteBuf debugData) {
        closeIfDrained();
    }

    @Override
    public void onStreamClosed(Http2Stream stream) {
        if (isRetired()) {
            closeIfDrained();
        }
    }

    private boolean isRetired() {
        return connection.goAwaySent() || connection.goAwayReceived();
    }

    private void closeIfDrained() {
        context.executor().execute(() -> {
            if (connection.numActiveStreams() == 0) {
                var _ = context.channel().close();
            }
        });
    }
}
