// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.LastHttpContent;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.impl.HttpServerConnection;
import io.vertx.core.net.impl.VertxHandler;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sits between Netty's HTTP/1.1 decoder and Vert.x, and preserves what Vert.x would drop or misread. */
final class Http1Filter extends ChannelInboundHandlerAdapter {

    /** Absent on a connection to an instance. */
    private @Nullable HalfClose halfClose;
    /** The request whose body is arriving, if that body can have trailers. */
    private @Nullable HttpRequest chunkedRequest;
    /** An upper bound on the messages that Vert.x holds back while it is paused. */
    private long messages;

    /** Attaches trailers to their request. With pipelining, they arrive before the request is handled. */
    private static final class WithTrailers extends DecoderResult {
        private final HttpHeaders trailers;

        WithTrailers(HttpHeaders trailers) {
            super(SIGNAL_SUCCESS);
            this.trailers = trailers;
        }
    }

    /** Returns the trailers of a request that has ended. */
    static Iterable<Map.Entry<String, String>> trailers(HttpServerRequest request) {
        return request.decoderResult() instanceof WithTrailers found ? found.trailers : List.of();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        halfClose = context.pipeline().get(HalfClose.class);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        messages++;
        if (message instanceof HttpRequest request) {
            messages = 1;
            exposeConnectionOptions(request.headers());
            chunkedRequest = request.headers().contains(HttpHeaderNames.TRANSFER_ENCODING) ? request : null;
        } else if (message instanceof HttpResponse response) {
            messages = 1;
            exposeConnectionOptions(response.headers());
            int status = response.status().code();
            if (status == 100 || (status > 101 && status < 200)) {
                response.setStatus(HttpResponseStatus.EARLY_HINTS).headers().setInt(Pipelines.INTERIM_STATUS, status);
            }
        } else if (chunkedRequest != null && message instanceof LastHttpContent last) {
            if (!last.trailingHeaders().isEmpty()
                    && chunkedRequest.decoderResult().isSuccess()) {
                chunkedRequest.setDecoderResult(new WithTrailers(last.trailingHeaders()));
            }
            chunkedRequest = null;
        }
        if (message instanceof LastHttpContent && halfClose != null) {
            halfClose.requestReceived();
        }
        context.fireChannelRead(message);
    }

    /** Moves {@code close} to a line of its own. The header is a list, but Vert.x compares whole lines. */
    private static void exposeConnectionOptions(HttpHeaders headers) {
        if (!headers.contains(HttpHeaderNames.CONNECTION)) {
            return;
        }
        List<String> lines = headers.getAll(HttpHeaderNames.CONNECTION);
        if (lines.size() > 1 || lines.get(0).indexOf(',') >= 0) {
            String options = String.join(",", lines);
            if (ProxyHeaders.elements(options).contains("close")) {
                headers.set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE)
                        .add(HttpHeaderNames.CONNECTION, options);
            }
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        deliverBacklog(context);
        context.fireExceptionCaught(cause);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        deliverBacklog(context);
        context.fireChannelInactive();
    }

    /**
     * Makes Vert.x handle what it has read while paused. It would otherwise report the close first, and a slow receiver
     * would lose the end of a response or of a tunnel's data.
     */
    private void deliverBacklog(ChannelHandlerContext context) {
        VertxHandler<?> handler = context.pipeline().get(VertxHandler.class);
        if (handler == null || handler.getConnection() instanceof HttpServerConnection) {
            return;
        }
        context.fireChannelReadComplete();
        for (; messages > 0; messages--) {
            handler.getConnection().doResume(); // handles at least one message before it pauses again
        }
    }
}
