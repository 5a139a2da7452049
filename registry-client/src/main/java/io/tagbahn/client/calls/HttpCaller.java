// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.client.ProviderRow;
import io.tagbahn.client.internal.calls.CallerRuntime;
import io.tagbahn.client.internal.calls.HttpCall;
import io.tagbahn.client.internal.calls.HttpTransport;
import io.tagbahn.client.internal.calls.HttpWarmUp;
import io.tagbahn.client.internal.calls.ReadResponse;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.SparqlSelector;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends HTTP requests to the hosts that a {@link Caller} picks, with the JDK's {@link HttpClient}.
 *
 * <pre>{@code
 * HttpCaller payments = HttpCaller.of(Caller.of(registry, cheapest));
 *
 * SparqlSelector inEuros = cheapest.with("currency", new Iri("https://shop.example/ns#EUR"));
 * HttpRequest charge = HttpRequest.newBuilder(URI.create("http://payments/charge")).timeout(timeout).POST(body).build();
 * HttpResponse<String> receipt = payments.send(inEuros, charge, BodyHandlers.ofString());
 * }</pre>
 *
 * <p>The chosen host's address replaces the host and port of the request's URI. The request's timeout, or else {@link
 * CallerConfig#timeout}, covers all attempts and the body handler. A handler that returns a stream has finished once it returns it.
 *
 * <p>Any request is repeated if no byte of it was sent, or if a provider under a selector's {@code LIMIT} responds with 429. An idempotent
 * request is also repeated after any 429, 503 or 508, and if no response starts. A body of unknown length is never sent twice. The last response is
 * returned whatever its status, and it is the only one that the body handler sees. A 4xx other than 429 does not count against the host.
 *
 * <p>Creating the first one in a JVM loads the code for HTTP and TLS, so do that while your service starts.
 *
 * <p>Thread-safe. Only this class needs the module {@code java.net.http}.
 *
 * @since 0.6.0
 */
public final class HttpCaller implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(HttpCaller.class);

    private static final String RETRY_PROPERTY = "jdk.httpclient.enableAllMethodRetry";
    private static final AtomicBoolean hasWarnedOfRetries = new AtomicBoolean();

    private final Caller caller;
    private final HttpTransport transport;

    private HttpCaller(Caller caller, HttpTransport transport) {
        this.caller = caller;
        this.transport = transport;
    }

    /**
     * Wraps a caller, with a client that prefers HTTP/1.1 and uses no proxy. While another host could take the call, a connection and its TLS
     * handshake get a quarter of the remaining time, within limits. For other certificates or for a proxy, supply your own client.
     */
    public static HttpCaller of(Caller caller) {
        Objects.requireNonNull(caller, "caller");
        return start(caller, HttpTransport.create(HttpClient.newBuilder()));
    }

    /**
     * Wraps a caller, with a client that stays open when this object closes. Only a client that wraps the JDK's needs a connect timeout. One that is
     * shorter than a call's remaining time applies, and can end a request that has just been sent.
     */
    public static HttpCaller of(Caller caller, HttpClient client) {
        Objects.requireNonNull(caller, "caller");
        return start(caller, HttpTransport.supplied(Objects.requireNonNull(client, "client")));
    }

    private static HttpCaller start(Caller caller, HttpTransport transport) {
        if (CallerRuntime.isEnabledInJdk(RETRY_PROPERTY) && !hasWarnedOfRetries.getAndSet(true)) {
            log.warn("{} is set, so the JDK may execute a POST twice; remove that system property", RETRY_PROPERTY);
        }
        HttpWarmUp.runOnce();
        return new HttpCaller(caller, transport);
    }

    /** Returns the wrapped caller, which has the counters and the hosts. */
    public Caller caller() {
        return caller;
    }

    /** See {@link Caller#awaitReady}. */
    public boolean awaitReady(Duration timeout) throws InterruptedException {
        return caller.awaitReady(timeout);
    }

    /**
     * Sends a request to the caller's own target, and waits for the response. An interrupt abandons the request, and stays set.
     *
     * @throws CallFailure if there is no response. {@link CallOutcomeUnknown} names the hosts that may have executed the request
     * @throws RuntimeException the body handler's own exception, which is wrapped in {@link CallFailed} if it is checked
     * @throws InvalidArgument if the caller's selector lacks a value
     */
    public <T> HttpResponse<T> send(HttpRequest request, BodyHandler<T> handler) {
        return new HttpCall<>(caller.runtime(), transport, caller.runtime().ownDestination(), request, handler).send();
    }

    /**
     * Like {@link #send(HttpRequest, BodyHandler)}, for the hosts that a selector chooses. That is typically the caller's own with other values.
     *
     * @throws InvalidArgument if the selector lacks a value, or the caller cannot run selectors
     */
    public <T> HttpResponse<T> send(SparqlSelector selector, HttpRequest request, BodyHandler<T> handler) {
        return new HttpCall<>(caller.runtime(), transport, caller.runtime().destinationOf(selector), request, handler)
                .send();
    }

    /** The non-blocking form of {@link #send(HttpRequest, BodyHandler)}. Cancelling the future abandons the request. */
    public <T> CompletableFuture<HttpResponse<T>> sendAsync(HttpRequest request, BodyHandler<T> handler) {
        return new HttpCall<>(caller.runtime(), transport, caller.runtime().ownDestination(), request, handler)
                .sendAsync();
    }

    /** The non-blocking form of {@link #send(SparqlSelector, HttpRequest, BodyHandler)}. It throws at once if the selector cannot run. */
    public <T> CompletableFuture<HttpResponse<T>> sendAsync(
            SparqlSelector selector, HttpRequest request, BodyHandler<T> handler) {
        return new HttpCall<>(caller.runtime(), transport, caller.runtime().destinationOf(selector), request, handler)
                .sendAsync();
    }

    /**
     * Returns the row of the provider that has sent a response, also after a failover. It comes from the query, not from the provider's
     * headers, and is empty if no selector has chosen the host.
     *
     * @throws IllegalArgumentException if no {@code HttpCaller} has returned the response
     * @since 0.9.0
     */
    public static ProviderRow rowOf(HttpResponse<?> response) {
        if (response instanceof ReadResponse<?> read) {
            return read.row();
        }
        throw new IllegalArgumentException("the response must be one that an HttpCaller has returned");
    }

    /** Closes the caller. Requests in flight run to completion. Idempotent. */
    @Override
    public void close() {
        caller.close();
        transport.close();
    }

    @Override
    public String toString() {
        return "HttpCaller[" + caller.runtime().context().target() + "]";
    }
}
