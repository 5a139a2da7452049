// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Headers;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Carries the trailers of a request, which Vert.x neither reports nor sends. */
final class Trailers {

    private final Supplier<Iterable<? extends Map.Entry<? extends CharSequence, ? extends CharSequence>>> source;
    private @Nullable MultiMap fields;

    Trailers(HttpServerRequest request) {
        this.source = request.version() == HttpVersion.HTTP_2
                ? Http2Filter.trailers(request)
                : () -> Http1Filter.trailers(request);
    }

    /**
     * Reads the trailers of the request, which must have ended.
     *
     * @throws IllegalArgumentException if a field is malformed
     */
    void read() {
        for (var field : source.get()) {
            String name = field.getKey().toString();
            if (ProxyHeaders.isAllowedInTrailers(name)) {
                fields = fields == null ? MultiMap.caseInsensitiveMultiMap() : fields;
                fields.add(name, field.getValue().toString());
            }
        }
    }

    boolean isEmpty() {
        return fields == null;
    }

    /** Ends a request whose head has been written. */
    Future<Void> end(HttpClientRequest upstream) {
        MultiMap trailers = fields;
        if (trailers == null) {
            return upstream.end();
        }
        ChannelHandlerContext context = Pipelines.context(upstream.connection());
        if (context.handler() instanceof Http2ConnectionHandler codec) {
            Http2Headers frame = new DefaultHttp2Headers();
            trailers.forEach((name, value) -> frame.add(name.toLowerCase(Locale.ROOT), value));
            // The empty write completes after the data that Vert.x has queued.
            return upstream.write(Buffer.buffer()).onSuccess(written -> {
                int id = (int) upstream.streamId();
                if (codec.connection().stream(id) != null) {
                    var _ = codec.encoder().writeHeaders(context, id, frame, 0, true, context.newPromise());
                    context.channel().flush();
                }
            });
        }
        if (context.channel().isActive()) {
            context.pipeline().addBefore(context.name(), null, new LastChunk(trailers));
        }
        return upstream.end();
    }

    /** Adds trailers to the next end of an HTTP/1.1 message. */
    private static final class LastChunk extends ChannelOutboundHandlerAdapter {
        private final MultiMap trailers;

        LastChunk(MultiMap trailers) {
            this.trailers = trailers;
        }

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            if (message instanceof LastHttpContent end) {
                LastHttpContent last = new DefaultLastHttpContent(end.content());
                trailers.forEach((name, value) -> last.trailingHeaders().add(name, value));
                var _ = context.write(last, promise);
                context.pipeline().remove(this);
            } else {
                var _ = context.write(message, promise);
            }
        }
    }
}
