// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.ProviderRow;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLSession;

/**
 * A response whose body was read after its head had been received.
 *
 * @param sent the request, or empty if the client may have followed a redirect
 * @param exchange the client's own response. That of a wrapping client may be waiting in the common pool, so it is used only for what the head lacks
 */
public record ReadResponse<T>(
        Optional<HttpRequest> sent,
        HttpResponse.ResponseInfo head,
        CompletableFuture<HttpResponse<T>> exchange,
        T body,
        ProviderRow row)
        implements HttpResponse<T> {

    @Override
    public int statusCode() {
        return head.statusCode();
    }

    @Override
    public HttpRequest request() {
        return sent.orElseGet(() -> exchange.join().request());
    }

    @Override
    public Optional<HttpResponse<T>> previousResponse() {
        return exchange.join().previousResponse();
    }

    @Override
    public HttpHeaders headers() {
        return head.headers();
    }

    @Override
    public Optional<SSLSession> sslSession() {
        return exchange.join().sslSession();
    }

    @Override
    public URI uri() {
        return request().uri();
    }

    @Override
    public HttpClient.Version version() {
        return head.version();
    }

    @Override
    public String toString() {
        return "(" + request().method() + " " + uri() + ") " + statusCode();
    }
}
