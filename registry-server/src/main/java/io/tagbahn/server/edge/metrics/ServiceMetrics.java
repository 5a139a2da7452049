// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.metrics;

import io.tagbahn.concurrent.Threads;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Signal;
import io.tagbahn.server.service.lookup.RegistrationsService;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

/**
 * Answers scrapes of {@code /metrics/services}: the cluster-wide figures of the services and concepts that the caller may
 * read. It has a thread of its own, so that it delays neither lookups nor the node's own metrics.
 */
public final class ServiceMetrics implements AutoCloseable {

    /** The maximum number of scrapes in progress. Further ones are rejected. */
    private static final int SCRAPES_MAX = 4;

    private final RegistrationsService registrations;
    private final Semaphore scrapes = new Semaphore(SCRAPES_MAX);
    private final ExecutorService thread = Executors.newSingleThreadExecutor(Threads.daemon("metrics-services"));

    public ServiceMetrics(RegistrationsService registrations) {
        this.registrations = registrations;
    }

    /** Returns the series in the Prometheus text format. */
    public CompletionStage<ByteBuffer> scrape(CallContext context) {
        if (!scrapes.tryAcquire()) {
            throw new Overloaded(
                    "too many concurrent scrapes of the services' metrics (limit " + SCRAPES_MAX + ")",
                    Signal.RETRY_AFTER,
                    Optional.of(Duration.ofSeconds(1)));
        }
        ServiceSeries series = new ServiceSeries();
        return CompletableFuture.completedFuture(context)
                .thenCompose(same -> registrations.forEachNamespace(series::add, thread, context))
                .thenApplyAsync(done -> ByteBuffer.wrap(series.finish().getBytes(StandardCharsets.UTF_8)), thread)
                .whenComplete((text, error) -> scrapes.release());
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
