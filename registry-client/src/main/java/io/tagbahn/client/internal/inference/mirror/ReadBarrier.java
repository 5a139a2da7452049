// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.client.internal.transport.PollingContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Waits until a copy has received every change that the registry had acknowledged in one namespace. Confined to the
 * copy's thread.
 */
public final class ReadBarrier {

    /** Limits the pause between two checks to 800 ms. */
    private static final int BACKOFF_STEPS_MAX = 3;

    private final NamespaceTags tags;
    private final HostWatches watches;
    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    private boolean hasLastBegun = true;

    public ReadBarrier(NamespaceTags tags, HostWatches watches) {
        this.tags = tags;
        this.watches = watches;
    }

    /**
     * Completes once the changes from before this call have arrived, and never fails. All calls during one round of
     * checks share the next round.
     */
    CompletableFuture<Void> next() {
        if (hasLastBegun) {
            hasLastBegun = false;
            CompletableFuture<Void> round = new CompletableFuture<>();
            CoalescingTask begin =
                    new CoalescingTask(tags.thread(), tags.client().timer(), () -> {
                        hasLastBegun = true;
                        check(round, tags.client().nanos().getAsLong(), 0);
                    });
            var _ = last.thenRun(begin::request);
            last = round;
        }
        return last;
    }

    private void check(CompletableFuture<Void> round, long beganNanos, int failures) {
        CatalogMirror catalog = tags.entries();
        CompletionStage<Boolean> checked = catalog.hasChangesUpTo(beganNanos)
                .thenComposeAsync(
                        hasAll -> hasAll
                                ? watches.refreshEmptyTags(catalog::contains)
                                        .thenCombine(
                                                tags.refreshOntologies(), (hosts, ontologies) -> round.complete(null))
                                : CompletableFuture.completedFuture(false),
                        tags.thread());
        checked.whenComplete((isComplete, error) -> {
            if (!round.isDone() && !catalog.isClosed()) {
                PollingContext polling = tags.client().polling();
                polling.after(
                        polling.pauseAfter(Math.min(failures, BACKOFF_STEPS_MAX)),
                        () -> check(round, beganNanos, failures + 1));
            }
        });
    }
}
