// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.metrics;

import io.tagbahn.concurrent.Threads;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Signal;
import io.tagbahn.server.edge.http.WebRequest;
import io.tagbahn.server.edge.http.WebResource;
import io.tagbahn.server.edge.http.WebResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * {@code /metrics}: the series of a node, in the text format of Prometheus or as OpenMetrics, as the reader prefers.
 *
 * <p>It is written by a thread of its own and asks no other node and nothing that is registered: it answers when nothing
 * else does.
 */
public final class MetricsResource implements WebResource, AutoCloseable {

    static final String OPEN_METRICS = "application/openmetrics-text";
    private static final String OPEN_METRICS_TYPE = OPEN_METRICS + "; version=1.0.0; charset=utf-8";
    private static final String TEXT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    /** Readers that wait; more are refused. */
    private static final int WAITING_MAX = 16;

    /** What isn't known by then is told as it was known last. */
    private static final Duration PATIENCE = Duration.ofMillis(200);

    private static final int IDLE_SECONDS = 60;

    private final Metrics metrics;
    private final Consumer<CallContext> entry;
    private final Supplier<CompletionStage<?>> refresh;

    private final ThreadPoolExecutor writer = new ThreadPoolExecutor(
            1, 1, IDLE_SECONDS, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING_MAX), Threads.daemon("metrics"));

    /** Of the last answer; belongs to the writer. */
    private int lastBytes;

    /**
     * Makes one.
     *
     * @param entry throws where a caller may not read them
     * @param refresh brings up to date what takes other threads to know; done before each answer
     */
    public MetricsResource(Metrics metrics, Consumer<CallContext> entry, Supplier<CompletionStage<?>> refresh) {
        this.metrics = metrics;
        this.entry = entry;
        this.refresh = refresh;
        writer.allowCoreThreadTimeOut(true);
    }

    @Override
    public String path() {
        return "/metrics";
    }

    /** They are needed most when there is too much. */
    @Override
    public boolean mayBeRefused() {
        return false;
    }

    @Override
    public CompletionStage<WebResponse> answer(WebRequest request) {
        if (!request.path().equals(path())) {
            throw new NotFound("there is nothing below " + path());
        }
        if (!request.method().equals("GET") && !request.method().equals("HEAD")) {
            return CompletableFuture.completedFuture(
                    new WebResponse(405, TEXT_TYPE, ByteBuffer.allocate(0), Map.of("allow", "GET, HEAD")));
        }
        entry.accept(request.context());
        String type = prefersOpenMetrics(request.header("accept").orElse("")) ? OPEN_METRICS_TYPE : TEXT_TYPE;
        CompletableFuture<?> fresh = refresh.get()
                .handle((known, error) -> true)
                .toCompletableFuture()
                .copy()
                .completeOnTimeout(true, PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
        return fresh.thenCompose(known -> written(type));
    }

    private CompletionStage<WebResponse> written(String type) {
        try {
            return CompletableFuture.supplyAsync(() -> new WebResponse(200, type, text(type), Map.of()), writer);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(new Overloaded(
                    "too many wait for the metrics", Signal.RETRY_AFTER, Optional.of(Duration.ofSeconds(1))));
        }
    }

    private ByteBuffer text(String type) {
        Text text = new Text(lastBytes + lastBytes / 16);
        try {
            metrics.write(type, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        lastBytes = text.size();
        return text.written();
    }

    /** An answer while it is written; it isn't copied, and seldom grows: garbage stops all threads. */
    private static final class Text extends ByteArrayOutputStream {

        Text(int bytesExpected) {
            super(bytesExpected);
        }

        synchronized ByteBuffer written() {
            return ByteBuffer.wrap(buf, 0, count);
        }
    }

    /** Whether a list of types, as in RFC 9110 (12.5.1), names OpenMetrics and doesn't rule it out. */
    private static boolean prefersOpenMetrics(String accepted) {
        for (String range : accepted.toLowerCase(Locale.ROOT).split(",", -1)) {
            if (range.strip().startsWith(OPEN_METRICS)
                    && !range.replace(" ", "").matches(".*;q=0(\\.0*)?(;.*)?")) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void close() {
        writer.shutdownNow();
        metrics.close();
    }
}
