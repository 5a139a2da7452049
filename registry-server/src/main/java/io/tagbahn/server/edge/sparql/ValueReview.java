// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.semantics.internal.sparql.Budget;
import io.tagbahn.server.edge.sparql.RememberedValues.Asker;
import io.tagbahn.server.edge.sparql.RememberedValues.Use;
import io.tagbahn.server.service.lookup.SelectionService.Request;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Reports the remembered selections again after the facts have changed, and then outdates this node's earlier reports.
 * Otherwise a value that is never repeated would block the drain of a provider that has a successor.
 *
 * <p>It runs on a thread of its own, and submits one selection at a time.
 */
final class ValueReview implements Runnable {

    /** Runs a task on the endpoint's threads and within its limits. */
    interface Queue {
        CompletionStage<Void> submit(Request request, CallContext context, Consumer<Budget> task);
    }

    /** The pause after a round is at least this many times as long as the round. */
    private static final int PAUSE_FACTOR = 5;

    private static final Duration PAUSE_MIN = Duration.ofSeconds(1);

    private final SnapshotSelector selector;
    private final RememberedValues remembered;
    private final Queue queue;
    private final SparqlTerms config;
    private final LongSupplier ticker;
    private final InstantSource clock;

    ValueReview(
            SnapshotSelector selector,
            RememberedValues remembered,
            Queue queue,
            SparqlTerms config,
            LongSupplier ticker,
            InstantSource clock) {
        this.ticker = ticker;
        this.selector = selector;
        this.remembered = remembered;
        this.queue = queue;
        this.config = config;
        this.clock = clock;
    }

    /** Returns once the thread is interrupted. */
    @Override
    public void run() {
        Duration last = Duration.ZERO;
        try {
            while (true) {
                Duration least = last.compareTo(config.copyAge()) > 0 ? last : config.copyAge();
                Thread.sleep(least.multipliedBy(PAUSE_FACTOR).plus(PAUSE_MIN));
                long startNanos = ticker.getAsLong();
                remembered.byQuery().forEach(this::review);
                last = Duration.ofNanos(ticker.getAsLong() - startNanos);
            }
        } catch (InterruptedException _) {
            // The node is stopping.
        }
    }

    private void review(List<Asker> askers) {
        try {
            long startMillis = clock.millis();
            List<Integer> facts = askers.stream().map(this::presentFacts).toList();
            if (facts.equals(askers.stream().map(asker -> asker.reviewedFacts).toList())) {
                return;
            }
            for (Asker asker : askers) {
                for (Use use : remembered.usesOf(asker, Integer.MAX_VALUE)) {
                    Duration idle = Duration.ofMillis(Math.max(0, clock.millis() - use.atMillis()));
                    runAs(asker, use, (context, budget) -> selector.repeat(use.request(), context, budget, idle));
                }
            }
            for (int i = 0; i < askers.size(); i++) {
                Use last = remembered.usesOf(askers.get(i), 1).getFirst();
                long sinceMillis = remembered.completeSinceMillis(askers.get(i));
                runAs(
                        askers.get(i),
                        last,
                        (context, budget) ->
                                selector.outdate(last.request(), context, budget, sinceMillis, startMillis));
                askers.get(i).reviewedFacts = facts.get(i);
            }
        } catch (RegistryException _) {
            // The earlier reports stay, and the next round tries again.
        }
    }

    private int presentFacts(Asker asker) {
        Use last = remembered.usesOf(asker, 1).getFirst();
        AtomicInteger facts = new AtomicInteger();
        runAs(asker, last, (context, budget) -> facts.set(selector.factsOf(last.request(), context, budget)));
        return facts.get();
    }

    private void runAs(Asker asker, Use use, BiConsumer<CallContext, Budget> task) {
        CallContext context = asker.context.withDeadline(config.time());
        long startNanos = ticker.getAsLong();
        try {
            BlockingCalls.await(
                    queue.submit(use.request(), context, budget -> task.accept(context, budget)),
                    config.time().multipliedBy(2));
        } catch (Unauthorized | InvalidArgument e) {
            remembered.forget(asker);
            throw e;
        }
        // Slow queries with many values must leave the thread to callers for half of the time.
        LockSupport.parkNanos(ticker.getAsLong() - startNanos);
    }
}
