// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.metrics;

import io.tagbahn.concurrent.Threads;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Signal;
import io.tagbahn.server.edge.http.Accepted;
import io.tagbahn.server.edge.http.WebRequest;
import io.tagbahn.server.edge.http.WebResource;
import io.tagbahn.server.edge.http.WebResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Serves {@code /metrics} in the Prometheus text format or as OpenMetrics, depending on the Accept header, and
 * {@code /metrics/services} in the text format.
 *
 * <p>A scrape runs on a dedicated thread and waits only briefly for other nodes, so it works while other requests fail.
 */
public final class MetricsResource implements WebResource, AutoCloseable {

    static final String OPEN_METRICS = "application/openmetrics-text";
    private static final String OPEN_METRICS_TYPE = OPEN_METRICS + "; version=1.0.0; charset=utf-8";
    private static final String SERVICES_PATH = "/metrics/services";
    private static final String TEXT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    /** Starts the names of the series that have a label for each namespace. */
    private static final String PER_NAMESPACE = "tagbahn_namespace_";

    /** The maximum number of queued scrapes. Further ones are rejected. */
    private static final int WAITING_MAX = 16;

    /** How long a scrape waits for the refresh before it uses the previous values. */
    private static final Duration REFRESH_TIMEOUT = Duration.ofMillis(200);

    private static final int IDLE_SECONDS = 60;

    private final Metrics metrics;
    private final Function<CallContext, CompletionStage<ByteBuffer>> services;
    private final Predicate<CallContext> authorizer;
    private final Supplier<CompletionStage<?>> refresh;

    private final ThreadPoolExecutor writer = new ThreadPoolExecutor(
            1, 1, IDLE_SECONDS, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING_MAX), Threads.daemon("metrics"));

    /** A refresh may wait for the lock of a stalled thread. One that is discarded times out like any other. */
    private final ThreadPoolExecutor refresher = new ThreadPoolExecutor(
            1,
            1,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(WAITING_MAX),
            Threads.daemon("metrics-refresh"),
            new ThreadPoolExecutor.DiscardPolicy());

    /** The size of the previous response. Confined to the writer thread. */
    private int lastBytes;

    /**
     * Creates the resource.
     *
     * @param services scrapes the metrics of the services that a caller may read
     * @param authorizer throws if the caller may not read metrics, and returns whether it may read all namespaces
     * @param refresh fetches the values owned by other threads; called before each scrape
     */
    public MetricsResource(
            Metrics metrics,
            Function<CallContext, CompletionStage<ByteBuffer>> services,
            Predicate<CallContext> authorizer,
            Supplier<CompletionStage<?>> refresh) {
        this.metrics = metrics;
        this.services = services;
        this.authorizer = authorizer;
        this.refresh = refresh;
        writer.allowCoreThreadTimeOut(true);
        refresher.allowCoreThreadTimeOut(true);
    }

    @Override
    public String path() {
        return "/metrics";
    }

    /** Metrics are needed most during overload. */
    @Override
    public boolean isSheddable() {
        return false;
    }

    @Override
    public CompletionStage<WebResponse> handle(WebRequest request) {
        boolean isOfServices = request.path().equals(SERVICES_PATH);
        if (!isOfServices && !request.path().equals(path())) {
            throw new NotFound("the only resource below " + path() + " is " + SERVICES_PATH);
        }
        if (!request.method().equals("GET") && !request.method().equals("HEAD")) {
            return CompletableFuture.completedFuture(
                    new WebResponse(405, TEXT_TYPE, ByteBuffer.allocate(0), Map.of("allow", "GET, HEAD")));
        }
        if (isOfServices) {
            // The parameter ns is already in the context. If it were mistyped, all namespaces would be scraped.
            request.parameters().keySet().stream().findFirst().ifPresent(name -> {
                throw new InvalidArgument(name, "is not a parameter of " + SERVICES_PATH + "; the only one is ns");
            });
            return services.apply(request.context()).thenApply(text -> new WebResponse(200, TEXT_TYPE, text, Map.of()));
        }
        boolean readsAllNamespaces = authorizer.test(request.context());
        Predicate<String> includesName = name -> readsAllNamespaces || !name.startsWith(PER_NAMESPACE);
        String type = Accepted.lists(request.header("accept").orElse(""), OPEN_METRICS) ? OPEN_METRICS_TYPE : TEXT_TYPE;
        CompletableFuture<?> fresh = CompletableFuture.supplyAsync(refresh, refresher)
                .thenCompose(started -> started.handle((known, error) -> true))
                .completeOnTimeout(true, REFRESH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        return fresh.thenCompose(known -> scrape(type, includesName));
    }

    private CompletionStage<WebResponse> scrape(String type, Predicate<String> includesName) {
        try {
            return CompletableFuture.supplyAsync(
                    () -> new WebResponse(200, type, text(type, includesName), Map.of()), writer);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(new Overloaded(
                    "too many concurrent metrics requests", Signal.RETRY_AFTER, Optional.of(Duration.ofSeconds(1))));
        }
    }

    private ByteBuffer text(String type, Predicate<String> includesName) {
        ResponseBuffer text = new ResponseBuffer(lastBytes + lastBytes / 16);
        try {
            metrics.write(type, includesName, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        lastBytes = text.size();
        return text.written();
    }

    /** A presized buffer that is sent without copying, to keep garbage collection pauses down. */
    private static final class ResponseBuffer extends ByteArrayOutputStream {

        ResponseBuffer(int bytesExpected) {
            super(bytesExpected);
        }

        synchronized ByteBuffer written() {
            return ByteBuffer.wrap(buf, 0, count);
        }
    }

    @Override
    public void close() {
        refresher.shutdownNow();
        writer.shutdownNow();
        metrics.close();
    }
}
