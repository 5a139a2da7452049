// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import java.io.IOException;
import java.net.Authenticator;
import java.net.CookieHandler;
import java.net.ProxySelector;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpResponse.PushPromiseHandler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/** Wraps the JDK's client, as libraries for tracing, signing or compression do. */
final class WrappingClient extends HttpClient {

    /** What the wrapper does with a request's body. */
    enum Handling {
        PASS,
        /** Asks for its length, and passes it on. */
        MEASURE,
        /** Reads it, and sends a copy. */
        COPY,
        /** Sends another body without looking at it. */
        REPLACE
    }

    private final HttpClient client =
            HttpClient.newBuilder().version(Version.HTTP_1_1).build();
    private final Handling handling;
    private final Function<HttpRequest, byte[]> replacement;

    WrappingClient(Handling handling, Function<HttpRequest, byte[]> replacement) {
        this.handling = handling;
        this.replacement = replacement;
    }

    private HttpRequest rewrite(HttpRequest request) {
        BodyPublisher body = request.bodyPublisher().orElseThrow();
        BodyPublisher sent = switch (handling) {
            case PASS -> body;
            case MEASURE -> body.contentLength() == 0 ? BodyPublishers.noBody() : body;
            case COPY -> BodyPublishers.ofByteArray(read(body));
            case REPLACE -> BodyPublishers.ofByteArray(replacement.apply(request));
        };
        return HttpRequest.newBuilder(request, (name, value) -> true)
                .method(request.method(), sent)
                .build();
    }

    private static byte[] read(BodyPublisher body) {
        BodySubscriber<byte[]> bytes = BodySubscribers.ofByteArray();
        body.subscribe(new Flow.Subscriber<ByteBuffer>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                bytes.onSubscribe(subscription);
            }

            @Override
            public void onNext(ByteBuffer buffer) {
                bytes.onNext(List.of(buffer));
            }

            @Override
            public void onError(Throwable cause) {
                bytes.onError(cause);
            }

            @Override
            public void onComplete() {
                bytes.onComplete();
            }
        });
        return bytes.getBody().toCompletableFuture().join();
    }

    @Override
    public <T> HttpResponse<T> send(HttpRequest request, BodyHandler<T> handler)
            throws IOException, InterruptedException {
        return client.send(rewrite(request), handler);
    }

    @Override
    public <T> CompletableFuture<HttpResponse<T>> sendAsync(HttpRequest request, BodyHandler<T> handler) {
        return client.sendAsync(rewrite(request), handler);
    }

    @Override
    public <T> CompletableFuture<HttpResponse<T>> sendAsync(
            HttpRequest request, BodyHandler<T> handler, PushPromiseHandler<T> pushes) {
        return client.sendAsync(rewrite(request), handler, pushes);
    }

    @Override
    public Optional<CookieHandler> cookieHandler() {
        return client.cookieHandler();
    }

    @Override
    public Optional<Duration> connectTimeout() {
        return client.connectTimeout();
    }

    @Override
    public Redirect followRedirects() {
        return client.followRedirects();
    }

    @Override
    public Optional<ProxySelector> proxy() {
        return client.proxy();
    }

    @Override
    public SSLContext sslContext() {
        return client.sslContext();
    }

    @Override
    public SSLParameters sslParameters() {
        return client.sslParameters();
    }

    @Override
    public Optional<Authenticator> authenticator() {
        return client.authenticator();
    }

    @Override
    public Version version() {
        return client.version();
    }

    @Override
    public Optional<Executor> executor() {
        return client.executor();
    }
}
