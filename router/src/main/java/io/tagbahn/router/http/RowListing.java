// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.tagbahn.client.ProviderRow;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.router.RateLimiter;
import io.tagbahn.router.RoutedCall;
import io.tagbahn.router.routes.Route;
import io.tagbahn.semantics.SparqlSelector;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerResponse;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Answers a request with the rows of its route's query, instead of calling an instance. Confined to the exchange's event loop, except for writing. */
record RowListing(Exchange exchange, ProxyLoop loop, RoutedCall call, Route route, HttpServerResponse response) {

    /** A longer list is written by a worker, because it would delay the loop's other requests. */
    private static final int SHORT_LIST_CHARS_MAX = 8 << 10;

    /** A list's buffer may be twice as large as its content, and the socket gets a copy. */
    private static final long COPIES_MAX = 3;

    /**
     * Returns the query, which the exchange cancels when it ends, or null if the request was refused.
     *
     * @param values null if the route takes none
     */
    @Nullable
    CompletableFuture<?> start(@Nullable SparqlSelector values, RateLimiter limiter, Duration timeout) {
        if (exchange.head().grpc()) {
            exchange.refuse(new Refusal(404, "this route lists rows as JSON, and has no gRPC methods"));
            return null;
        } else if (!List.of(HttpMethod.GET, HttpMethod.HEAD)
                .contains(exchange.head().method())) {
            exchange.refuse(new Refusal(405, "this route lists rows; use GET"));
            return null;
        }
        SparqlSelector query = Objects.requireNonNullElseGet(values, () ->
                (SparqlSelector) route.destination().selection().orElseThrow().query());
        exchange.setTimer(
                timeout, () -> exchange.refuse(new Refusal(503, "the rows are not known within the timeout")));
        CompletableFuture<List<ProviderRow>> rows = call.rows(route.destination(), query, limiter);
        CompletableFuture<Buffer> json = new CompletableFuture<>();
        var _ = rows.thenAccept(found -> write(found, json)).exceptionally(failure -> {
            json.completeExceptionally(failure);
            return null;
        });
        var _ = json.handleAsync(this::ended, loop).exceptionally(exchange::crashed);
        return Futures.cancelling(rows, json);
    }

    /** May run on any thread. A long list is not written if its exchange has ended while it waited for a worker. */
    private void write(List<ProviderRow> rows, CompletableFuture<Buffer> json) {
        Executor writer = RowOutput.fit(rows, SHORT_LIST_CHARS_MAX) ? loop : loop.workers();
        var _ = json.completeAsync(() -> RowOutput.json(rows, loop.dispatcher.memory()), writer);
    }

    private boolean ended(@Nullable Buffer json, @Nullable Throwable failure) {
        if (exchange.isFinished()) {
            return false;
        } else if (json == null) {
            exchange.refuse(exchange.refusalOf(Futures.cause(Objects.requireNonNull(failure)), call.registryError()));
            return false;
        } else if (!call.admit(COPIES_MAX * json.length())) {
            exchange.refuse(Refusal.memoryExhausted());
            return false;
        }
        send(json);
        return true;
    }

    /** The memory stays reserved until the client has read all but the last byte. */
    private void send(Buffer json) {
        response.putHeader(HttpHeaders.CONTENT_TYPE, "application/json")
                .putHeader(HttpHeaders.CONTENT_LENGTH, Integer.toString(json.length()));
        DateHeader.addIfAbsent(response);
        exchange.beginOwnResponse(200);
        exchange.setTimer(loop.limits.stallTimeout(), exchange::abort);
        response.write(json.slice(0, json.length() - 1)).onSuccess(_ -> {
            if (!exchange.isFinished()) {
                exchange.finish(200, false);
                exchange.afterResponse(response.end(json.slice(json.length() - 1, json.length())));
            }
        });
    }
}
