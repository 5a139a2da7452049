// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AttributeKey;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Sits between Netty's HTTP/2 decoder and Vert.x, and preserves what Vert.x would drop or misread. */
final class Http2Filter extends Http2FrameListenerDecorator {

    private static final AttributeKey<Http2Filter> KEY = AttributeKey.valueOf(Http2Filter.class, "filter");

    private final Http2Connection connection;
    private final Http2Connection.PropertyKey trailersKey;

    private Http2Filter(Http2ConnectionHandler codec) {
        super(codec.decoder().frameListener());
        this.connection = codec.connection();
        this.trailersKey = connection.newKey();
    }

    static void install(ChannelHandlerContext context, Http2ConnectionHandler codec) {
        if (context.channel().hasAttr(KEY)) {
            return;
        }
        Http2Filter filter = new Http2Filter(codec);
        context.channel().attr(KEY).set(filter);
        codec.decoder().frameListener(filter);
        context.pipeline().addBefore(context.name(), null, new OversizedHeaders());
        if (!codec.connection().isServer()) {
            context.pipeline().addBefore(context.name(), null, new FailedWrites());
            Http2Retirement.install(context, codec);
        }
    }

    /** Returns the source of a request's trailers, to be read when the request has ended. */
    static Supplier<Iterable<? extends Map.Entry<? extends CharSequence, ? extends CharSequence>>> trailers(
            HttpServerRequest request) {
        Http2Filter filter =
                Pipelines.context(request.connection()).channel().attr(KEY).get();
        Http2Stream stream = filter.connection.stream((int) request.streamId());
        return () -> {
            Http2Headers trailers = stream.getProperty(filter.trailersKey);
            return trailers == null ? List.<Map.Entry<String, String>>of() : trailers;
        };
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext context,
            int streamId,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean endOfStream)
            throws Http2Exception {
        if (connection.isServer()) {
            if (headers.method() == null) {
                connection.stream(streamId).setProperty(trailersKey, headers);
            }
        } else if (HttpStatusClass.valueOf(headers.status()) == HttpStatusClass.INFORMATIONAL) {
            headers.set(Pipelines.INTERIM_STATUS, headers.status());
            headers.status(HttpResponseStatus.EARLY_HINTS.codeAsText());
        }
        super.onHeadersRead(context, streamId, headers, dependency, weight, exclusive, padding, endOfStream);
    }

    /**
     * Leaves it to the reading side to report a lost connection. An instance may send GOAWAY and close, and a failed write
     * would end the streams before the GOAWAY shows which of them can be repeated.
     */
    private static final class FailedWrites extends ChannelOutboundHandlerAdapter {
        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            var _ = context.write(message).addListener(written -> {
                if (written.isSuccess() || written.cause() instanceof IOException) {
                    promise.trySuccess();
                } else {
                    promise.tryFailure(written.cause());
                }
            });
        }
    }

    /** Headers above the peer's limit fail their stream. Vert.x would also close the connection, with all the others. */
    private static final class OversizedHeaders extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (!(cause instanceof Http2Exception.HeaderListSizeException)) {
                context.fireExceptionCaught(cause);
            }
        }
    }
}
