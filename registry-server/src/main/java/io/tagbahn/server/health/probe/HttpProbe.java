// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health.probe;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpVersion;
import io.tagbahn.model.HealthProbe;

/** An HTTP health probe: sends one GET and reads only the response head. */
@SuppressWarnings("FutureReturnValueIgnored") // channel failures reach the handlers
final class HttpProbe extends SimpleChannelInboundHandler<HttpObject> {

    private static final int LINE_BYTES_MAX = 4 << 10;
    private static final int HEAD_BYTES_MAX = 16 << 10;
    /** Maximum 1xx responses before the final one. */
    private static final int INTERIM_MAX = 8;

    private final ProbeInFlight probe;
    private int interim;

    private HttpProbe(ProbeInFlight probe) {
        this.probe = probe;
    }

    static void addTo(ChannelPipeline pipeline, ProbeInFlight probe) {
        HttpDecoderConfig bounds =
                new HttpDecoderConfig().setMaxInitialLineLength(LINE_BYTES_MAX).setMaxHeaderSize(HEAD_BYTES_MAX);
        pipeline.addLast(new HttpClientCodec(bounds, false, false), new HttpProbe(probe));
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        HealthProbe.Http http = (HealthProbe.Http) probe.probe;
        var request = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, http.path());
        request.headers()
                .set(HttpHeaderNames.HOST, http.host().isEmpty() ? probe.authority() : http.host())
                .set(HttpHeaderNames.USER_AGENT, "tagbahn-health")
                .set(HttpHeaderNames.ACCEPT, "*/*")
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        context.writeAndFlush(request);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
        if (message.decoderResult().isFailure()) {
            probe.failed("not an HTTP response");
        } else if (message instanceof HttpResponse response) {
            HttpStatusClass kind = response.status().codeClass();
            if (kind == HttpStatusClass.SUCCESS) {
                probe.passed();
            } else if (kind == HttpStatusClass.REDIRECTION) {
                probe.failed("HTTP " + response.status().code() + " (redirects are not followed)");
            } else if (kind != HttpStatusClass.INFORMATIONAL || ++interim > INTERIM_MAX) {
                probe.failed("HTTP " + response.status().code());
            }
        }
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
