// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.listing;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.CatalogResponse;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Signal;
import io.tagbahn.server.limits.FairQueue;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Paces the large pages of the catalog, so that a storm of downloads leaves the event loops and the heap to heartbeats and lookups.
 * The namespaces take turns. Thread-safe.
 */
final class DownloadQueue {

    static final int RUNNING_MAX = 2;
    static final int WAITING_MAX = 10_000;

    /** A page keeps its turn while it is being sent. All turns together thus send at most about 100 MB a second. */
    private static final long NANOS_PER_CHAR = 10L * RUNNING_MAX;

    private record Download(
            Supplier<CompletionStage<CatalogResponse>> read,
            CompletableFuture<CatalogResponse> response,
            Scheduler.Scheduled timeout) {}

    private final Scheduler thread;

    // Confined to the thread.
    private final FairQueue<Download> queue = new FairQueue<>();
    private int waiting;
    private int running;

    DownloadQueue(Scheduler thread) {
        this.thread = thread;
    }

    /** Reads a page when its turn has come. Fails with {@link Overloaded} if that takes longer than {@code patience}. */
    CompletionStage<CatalogResponse> submit(
            Namespace namespace, Duration patience, Supplier<CompletionStage<CatalogResponse>> read) {
        CompletableFuture<CatalogResponse> response = new CompletableFuture<>();
        Runnable refuse = () -> response.completeExceptionally(new Overloaded(
                "too many readers are downloading the catalog; retry later or on another node",
                Signal.TRY_ELSEWHERE,
                Optional.empty()));
        thread.execute(() -> {
            if (waiting == WAITING_MAX) {
                refuse.run();
                return;
            }
            waiting++;
            queue.add(namespace, new Download(read, response, thread.after(patience, refuse)));
            startNext();
        });
        return response;
    }

    private void startNext() {
        while (running < RUNNING_MAX && !queue.isEmpty()) {
            Download download = queue.remove();
            waiting--;
            if (!download.response().isDone()) {
                start(download);
            }
        }
    }

    private void start(Download download) {
        running++;
        download.timeout().cancel();
        CompletableFuture.completedStage(download.read())
                .thenCompose(Supplier::get)
                .whenComplete((response, error) -> {
                    Futures.complete(download.response(), response, error);
                    long chars = error == null
                            ? response.page().added().stream()
                                    .mapToLong(String::length)
                                    .sum()
                            : 0;
                    thread.after(Duration.ofNanos(chars * NANOS_PER_CHAR), () -> {
                        running--;
                        startNext();
                    });
                });
    }
}
