// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.listing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.CatalogPage;
import io.tagbahn.model.CatalogResponse;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Overloaded;
import io.tagbahn.server.sim.VirtualTime;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DownloadQueueTest {

    private static final Duration PATIENCE = Duration.ofSeconds(5);

    /** A page of one megabyte. */
    private static final CatalogResponse PAGE = CatalogResponse.of(
            new CatalogPage(Collections.nCopies(1_000, "x".repeat(1_000)), List.of(), "token", false, true));

    private final VirtualTime time = new VirtualTime();
    private final DownloadQueue queue = new DownloadQueue((delay, task) -> {
        AtomicBoolean cancelled = new AtomicBoolean();
        time.after(delay, () -> {
            if (!cancelled.get()) {
                task.run();
            }
        });
        return () -> cancelled.set(true);
    });

    private List<CompletableFuture<CatalogResponse>> download(Namespace namespace, int readers) {
        return Stream.generate(() -> queue.submit(namespace, PATIENCE, () -> CompletableFuture.completedFuture(PAGE))
                        .toCompletableFuture())
                .limit(readers)
                .toList();
    }

    @Test
    void stormIsPacedAndDelaysNoOtherNamespace() {
        List<CompletableFuture<CatalogResponse>> storm = download(Namespace.DEFAULT, 1_000);
        CompletableFuture<CatalogResponse> other =
                download(new Namespace("blue"), 1).get(0);

        time.run(Duration.ofMillis(50));
        assertThat(other).isCompleted();
        time.run(Duration.ofMillis(950));
        assertThat(storm.stream().filter(CompletableFuture::isDone).count()).isBetween(95L, 105L);

        time.run(PATIENCE);
        assertThatThrownBy(() -> storm.get(999).getNow(PAGE)).hasCauseInstanceOf(Overloaded.class);
    }

    @Test
    void fullQueueRefusesAtOnce() {
        List<CompletableFuture<CatalogResponse>> storm =
                download(Namespace.DEFAULT, DownloadQueue.RUNNING_MAX + DownloadQueue.WAITING_MAX + 1);

        time.run(Duration.ofMillis(1));

        assertThat(storm.stream().filter(CompletableFuture::isCompletedExceptionally))
                .hasSize(1);
    }
}
