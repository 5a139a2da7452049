// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.tagbahn.concurrent.Scheduler;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.impl.HttpResponseHead;
import io.vertx.core.http.impl.HttpServerRequestImpl;
import io.vertx.core.http.impl.headers.HttpResponseHeaders;
import io.vertx.core.net.impl.VertxConnection;
import java.time.Duration;

/** Passes an instance's 1xx responses to the client (RFC 9110, sections 10.1.1 and 15.2). */
final class InterimResponses {

    /** An instance may ignore {@code Expect}, and some clients would then wait for ever. */
    private static final Duration CONTINUE_WAIT_MAX = Duration.ofSeconds(3);

    private final HttpServerRequest request;
    private Scheduler.Scheduled timer = () -> {};
    private boolean awaitingContinue;
    private boolean continued;

    InterimResponses(HttpServerRequest request) {
        this.request = request;
    }

    /** Notes whether the client waits for permission to send its body. */
    void readExpectation(RequestHead head) {
        if (request.version() == HttpVersion.HTTP_1_0) {
            request.headers().remove(HttpHeaders.EXPECT); // it must be ignored, and the instance gets HTTP/1.1
        } else {
            awaitingContinue =
                    head.length() != 0 && request.headers().contains(HttpHeaders.EXPECT, HttpHeaders.CONTINUE, true);
        }
    }

    /** Starts to wait for the permission of an instance that has been sent the head. */
    void awaitContinue(Scheduler loop) {
        if (isBodyWithheld()) {
            timer.cancel();
            timer = loop.after(CONTINUE_WAIT_MAX, () -> {
                if (isBodyWithheld()) {
                    send(100, MultiMap.caseInsensitiveMultiMap());
                }
            });
        }
    }

    /** Returns whether the client has neither been asked for its body nor started to send it. */
    boolean isBodyWithheld() {
        return awaitingContinue && !continued && request.bytesRead() == 0 && !request.isEnded();
    }

    /** Forwards an interim response, which a connection filter has presented as early hints. */
    void forward(MultiMap headers) {
        long status = ProxyHeaders.length(headers.get(Pipelines.INTERIM_STATUS));
        ProxyHeaders.removeHopByHop(headers.remove(Pipelines.INTERIM_STATUS)
                .remove(HttpHeaders.CONTENT_LENGTH)
                .remove(ProxyHeaders.ROW));
        // Interim responses have no flow control, so those that the client does not read are dropped.
        boolean wanted = status == 100
                ? !continued
                : status > 101
                        && Pipelines.context(request.connection()).channel().isWritable();
        if (wanted && request.version() != HttpVersion.HTTP_1_0) {
            send((int) status, headers);
        }
    }

    private void send(int status, MultiMap headers) {
        continued |= status == 100;
        if (request instanceof HttpServerRequestImpl http2) {
            MultiMap fields = new HttpResponseHeaders(new DefaultHttp2Headers()).addAll(headers);
            http2.stream().writeHead(new HttpResponseHead(status, "", fields), null, false);
        } else {
            var response = new DefaultFullHttpResponse(
                    io.netty.handler.codec.http.HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status));
            headers.forEach((name, value) -> response.headers().add(name, value));
            ((VertxConnection) request.connection()).writeToChannel(response);
        }
    }

    /** Call it when the final response starts. */
    void stop() {
        timer.cancel();
    }
}
