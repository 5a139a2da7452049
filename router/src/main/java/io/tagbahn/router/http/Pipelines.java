// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.impl.HttpClientConnection;
import io.vertx.core.http.impl.HttpServerConnection;
import io.vertx.core.http.impl.UnpooledHttpClientConnection;

/** Reaches the Netty pipeline of a Vert.x connection, for the parts of HTTP that Vert.x's API leaves out. */
final class Pipelines {

    /**
     * Carries the real status of an interim response. Vert.x takes every interim response other than 100 and 103 for the
     * final one, so the filters present them all as 103.
     */
    static final String INTERIM_STATUS = "tagbahn-interim-status";

    private Pipelines() {}

    /** Returns the context of Vert.x's handler. */
    static ChannelHandlerContext context(HttpConnection connection) {
        if (connection instanceof UnpooledHttpClientConnection unpooled) {
            return unpooled.unwrap().channelHandlerContext();
        }
        return connection instanceof HttpClientConnection client
                ? client.channelHandlerContext()
                : ((HttpServerConnection) connection).channelHandlerContext();
    }

    /** Prepares a new connection to a client or an instance, before Vert.x handles its first message. */
    static void prepare(HttpConnection connection) {
        connection.exceptionHandler(ProxyLoop::connectionFailed);
        ChannelHandlerContext context = context(connection);
        if (context.handler() instanceof Http2ConnectionHandler codec) {
            Http2Filter.install(context, codec);
        } else if (context.pipeline().get(Http1Filter.class) == null) {
            context.pipeline().addBefore(context.name(), null, new Http1Filter());
        }
        // An instance may send its last response or GOAWAY and close. A failed write must not discard what it has sent.
        context.channel().config().setAutoClose(connection instanceof HttpServerConnection);
    }
}
