// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health.probe;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.server.health.ProbeResult;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** An HTTP health probe: sends one request, and passes once a successful response has ended. */
@SuppressWarnings("FutureReturnValueIgnored") // channel failures reach the handlers
final class HttpProbe extends SimpleChannelInboundHandler<HttpObject> {

    private static final int LINE_BYTES_MAX = 4 << 10;
    private static final int HEAD_BYTES_MAX = 16 << 10;

    /** As in Kubernetes, a longer body passes without being read to its end. */
    private static final int BODY_BYTES_MAX = 10 << 10;

    /** Maximum 1xx responses before the final one. */
    private static final int INTERIM_MAX = 8;

    private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);

    private final ProbeInFlight probe;
    private final Consumer<ProbeInFlight> follow;
    private int interim;
    private int bodyBytes;
    /** Whether another connection has taken over, so that the end of this one is no failure. */
    private boolean redirected;

    private HttpProbe(ProbeInFlight probe, Consumer<ProbeInFlight> follow) {
        this.follow = follow;
        this.probe = probe;
    }

    /** @param follow starts the probe that follows a redirect */
    static void addTo(ChannelPipeline pipeline, ProbeInFlight probe, Consumer<ProbeInFlight> follow) {
        // RFC 9112, section 2.2, lets a recipient accept a bare LF. Nothing is forwarded, so nothing can be smuggled.
        HttpDecoderConfig decoding = new HttpDecoderConfig()
                .setMaxInitialLineLength(LINE_BYTES_MAX)
                .setMaxHeaderSize(HEAD_BYTES_MAX)
                .setStrictLineParsing(false);
        pipeline.addLast(new HttpClientCodec(decoding, false, false), new HttpProbe(probe, follow));
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        HealthProbe.Http http = (HealthProbe.Http) probe.probe;
        HttpMethod method = probe.options.head() ? HttpMethod.HEAD : HttpMethod.GET;
        var request = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, method, http.path());
        request.headers()
                .set(HttpHeaderNames.HOST, probe.authority())
                .set(HttpHeaderNames.USER_AGENT, "tagbahn-health")
                .set(HttpHeaderNames.ACCEPT, "*/*")
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        context.writeAndFlush(request);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
        if (redirected) {
            return;
        }
        if (message.decoderResult().isFailure()) {
            probe.failed("not an HTTP response");
        } else if (message instanceof HttpContent part && probe.awaitsBody()) {
            bodyBytes += part.content().readableBytes();
            if (part instanceof LastHttpContent || bodyBytes >= BODY_BYTES_MAX) {
                probe.passed();
            }
        } else if (message instanceof HttpResponse response) {
            HttpStatusClass kind = response.status().codeClass();
            if (kind == HttpStatusClass.SUCCESS) {
                probe.awaitBody();
            } else if (probe.options.redirects()
                    && REDIRECTS.contains(response.status().code())) {
                redirect(context, response);
            } else if (kind == HttpStatusClass.REDIRECTION) {
                probe.failed("HTTP " + response.status().code() + " (redirects are not followed)");
            } else if (kind != HttpStatusClass.INFORMATIONAL || ++interim > INTERIM_MAX) {
                probe.failed(ProbeResult.httpStatus(response.status().codeAsText()));
            }
        }
    }

    private void redirect(ChannelHandlerContext context, HttpResponse response) {
        Optional<ProbeInFlight> next = Optional.ofNullable(response.headers().get(HttpHeaderNames.LOCATION))
                .flatMap(probe::redirectedTo);
        if (next.isEmpty()) {
            probe.failed("HTTP " + response.status().code() + " (too many redirects, or one that leaves the host)");
            return;
        }
        redirected = true;
        context.close();
        follow.accept(next.get());
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (!redirected) {
            probe.failed(probe.awaitsBody() ? "the response was cut off" : "connection closed without a response");
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (probe.awaitsBody()) {
            context.close(); // the decoder then tells whether the body was complete
        } else if (!redirected) {
            probe.broken(cause);
        }
    }
}
