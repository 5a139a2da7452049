// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health.probe;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.handler.codec.http2.Http2StreamFrame;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.server.health.ProbeResult;
import java.util.OptionalInt;

/**
 * A gRPC health probe: one call on one HTTP/2 stream, with prior knowledge instead of an upgrade.
 *
 * <p>It uses Netty's HTTP/2 codec directly, because grpc-java and protobuf would add megabytes and a second copy of
 * Netty.
 */
@SuppressWarnings("FutureReturnValueIgnored") // channel failures reach the handlers
final class GrpcProbe extends SimpleChannelInboundHandler<Http2StreamFrame> {

    private static final int HEAD_BYTES_MAX = 8 << 10;

    private final ProbeInFlight probe;
    private final ByteBuf response;
    private String grpcStatus = "";

    private GrpcProbe(ProbeInFlight probe, ByteBuf response) {
        this.probe = probe;
        this.response = response;
    }

    /** Starts HTTP/2 on an established connection and sends the request. */
    static void start(Channel connection, ProbeInFlight probe) {
        Http2Settings settings = Http2Settings.defaultSettings()
                .pushEnabled(false)
                .maxHeaderListSize(HEAD_BYTES_MAX)
                .initialWindowSize(HEAD_BYTES_MAX);
        connection
                .pipeline()
                .addLast(
                        Http2FrameCodecBuilder.forClient()
                                .initialSettings(settings)
                                .build(),
                        new Http2MultiplexHandler(new ClosesStreams()),
                        new Connection(probe));
        new Http2StreamChannelBootstrap(connection)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel stream) {
                        stream.pipeline()
                                .addLast(new GrpcProbe(probe, stream.alloc().buffer(0, GrpcHealth.RESPONSE_BYTES_MAX)));
                    }
                })
                .open()
                .addListener(opened -> {
                    if (!opened.isSuccess()) {
                        probe.broken(opened.cause());
                    }
                });
    }

    /** Closes streams that the server opens. */
    @io.netty.channel.ChannelHandler.Sharable
    private static final class ClosesStreams extends ChannelInboundHandlerAdapter {
        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            context.close();
        }
    }

    /** Fails the probe if the connection closes or breaks. */
    private static final class Connection extends ChannelInboundHandlerAdapter {
        private final ProbeInFlight probe;

        Connection(ProbeInFlight probe) {
            this.probe = probe;
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            probe.failed("connection closed without a response");
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            probe.broken(cause);
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        Http2Headers headers = new DefaultHttp2Headers()
                .method("POST")
                .scheme(probe.tls ? "https" : "http")
                .path("/grpc.health.v1.Health/Check")
                .authority(probe.authority())
                .add("content-type", "application/grpc")
                .add("te", "trailers")
                .add("user-agent", "tagbahn-health");
        String service = ((HealthProbe.Grpc) probe.probe).service();
        context.write(new DefaultHttp2HeadersFrame(headers));
        context.writeAndFlush(new DefaultHttp2DataFrame(GrpcHealth.request(context.alloc(), service), true));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, Http2StreamFrame frame) {
        if (frame instanceof Http2HeadersFrame head) {
            headers(head.headers());
            if (head.isEndStream()) {
                conclude();
            }
        } else if (frame instanceof Http2DataFrame data) {
            if (data.content().readableBytes() > response.maxCapacity() - response.writerIndex()) {
                probe.failed("response too large");
                return;
            }
            response.writeBytes(data.content());
            if (data.isEndStream()) {
                conclude();
            }
        } else if (frame instanceof Http2ResetFrame) {
            probe.failed("stream reset");
        }
    }

    private void headers(Http2Headers headers) {
        CharSequence http = headers.status();
        if (http != null && !http.toString().equals("200")) {
            probe.failed(http.length() == 3 ? ProbeResult.httpStatus(http) : "HTTP status is invalid");
        }
        CharSequence status = headers.get("grpc-status");
        if (status != null) {
            grpcStatus = status.toString();
        }
    }

    private void conclude() {
        if (!grpcStatus.equals("0")) {
            boolean known = grpcStatus.matches("[0-9]{1,3}");
            probe.failed(known ? "gRPC status " + grpcStatus : "not a gRPC response");
            return;
        }
        OptionalInt status = GrpcHealth.status(response);
        if (status.isEmpty()) {
            probe.failed("malformed response");
        } else if (status.getAsInt() == GrpcHealth.SERVING) {
            probe.passed();
        } else {
            probe.failed("not serving (" + status.getAsInt() + ")");
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        probe.failed("stream closed without a response");
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        response.release();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        probe.broken(cause);
    }
}
