// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.metrics;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Threads;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Signal;
import io.tagbahn.server.census.ServiceInventory;
import io.tagbahn.server.service.lookup.CallersService;
import io.tagbahn.server.service.lookup.RegistrationsService;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/**
 * Answers scrapes of {@code /metrics/services}: the cluster-wide figures of the services and concepts that the caller may
 * read. It has a thread of its own, so that it delays neither lookups nor the node's own metrics.
 */
public final class ServiceMetrics implements AutoCloseable {

    /** The maximum number of scrapes in progress. Further ones are rejected. */
    private static final int SCRAPES_MAX = 4;

    private final RegistrationsService registrations;
    private final CallersService callers;
    private final Semaphore scrapes = new Semaphore(SCRAPES_MAX);
    private final ExecutorService thread = Executors.newSingleThreadExecutor(Threads.daemon("metrics-services"));

    public ServiceMetrics(RegistrationsService registrations, CallersService callers) {
        this.callers = callers;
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
        List<Namespace> namespaces = new ArrayList<>();
        Consumer<ServiceInventory> visitor = inventory -> {
            series.add(inventory);
            namespaces.add(inventory.namespace());
        };
        return CompletableFuture.completedFuture(context)
                .thenCompose(same -> registrations.forEachNamespace(visitor, thread, context))
                .thenCompose(done -> addUnmet(series, namespaces, context))
                .thenApplyAsync(done -> ByteBuffer.wrap(series.finish().getBytes(StandardCharsets.UTF_8)), thread)
                .whenComplete((text, error) -> scrapes.release());
    }

    private CompletionStage<Void> addUnmet(ServiceSeries series, List<Namespace> namespaces, CallContext context) {
        CompletionStage<Void> all = CompletableFuture.completedFuture(null);
        for (Namespace namespace : namespaces) {
            all = all.thenComposeAsync(before -> callers.unmet(thread, context.withNamespace(namespace)), thread)
                    .exceptionallyCompose(error -> Futures.cause(error) instanceof NotFound
                            ? CompletableFuture.completedFuture(List.of()) // the namespace has just been deleted
                            : CompletableFuture.failedFuture(error))
                    .thenAcceptAsync(rows -> series.addUnmet(namespace, rows), thread);
        }
        return all;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
