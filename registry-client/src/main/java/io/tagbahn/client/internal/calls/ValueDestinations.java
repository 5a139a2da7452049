// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.internal.inference.copy.SelectedHosts;
import io.tagbahn.client.internal.inference.mirror.QueryQueue.Urgency;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Finds the hosts for the values that the calls of one caller bring. Thread-safe. */
final class ValueDestinations {
    /** How often a call selects again while the copy cannot load. */
    private static final Duration RETRY = Duration.ofMillis(100);

    private final CallerContext context;
    private final HostFeed feed;
    private final SelectionRosters rosters;
    private final AtomicInteger waitingNew = new AtomicInteger();

    ValueDestinations(CallerContext context, HostFeed feed, SelectionRosters rosters) {
        this.context = context;
        this.feed = feed;
        this.rosters = rosters;
    }

    /** @throws InvalidArgument if the selector cannot run */
    Destination destination(SparqlSelector asked, Urgency urgency) {
        SparqlSelector selector = Objects.requireNonNull(asked, "selector").forCalls();
        feed.requireRunnable(selector);
        return new Values(selector, urgency);
    }

    /** Returns the number of calls of the lowest urgency that have no hosts yet. */
    int waitingNewValues() {
        return waitingNew.get();
    }

    /** The values of one call. */
    private final class Values implements Destination {
        private final SparqlSelector selector;
        private final Urgency firstUrgency;
        private volatile @Nullable Future<?> query;
        private volatile @Nullable RegistryException lastFailure;
        private volatile boolean hasEnded;

        Values(SparqlSelector selector, Urgency firstUrgency) {
            this.selector = selector;
            this.firstUrgency = firstUrgency;
        }

        @Override
        public CallTarget target() {
            return new CallTarget.Selected(selector);
        }

        @Override
        public CompletableFuture<HostRoster> awaitRoster() {
            CompletableFuture<HostRoster> roster = select(firstUrgency, /* isRetry= */ lastFailure != null);
            if (roster.state() == Future.State.SUCCESS) {
                return roster;
            }
            if (firstUrgency == Urgency.LOW_PRIORITY) {
                waitingNew.incrementAndGet();
                var _ = roster.whenComplete((_, _) -> waitingNew.decrementAndGet());
            }
            return roster.exceptionallyCompose(
                    error -> mayWaitAfter(error) ? selectLater(error) : CompletableFuture.failedFuture(error));
        }

        private CompletableFuture<HostRoster> select(Urgency urgency, boolean isRetry) {
            CompletableFuture<SelectedHosts> hosts = feed.select(selector, urgency, isRetry);
            if (hosts.state() == Future.State.SUCCESS) {
                return rosters.rosterOf(hosts.resultNow()).first();
            }
            query = hosts;
            if (hasEnded) {
                hosts.cancel(false);
            }
            return hosts.thenApply(rosters::rosterOf);
        }

        /** Calls that wait fill the bulkhead, so they wait for the registry only while no other call can succeed. */
        private boolean mayWaitAfter(Throwable error) {
            return !(hasEnded
                    || Futures.cause(error) instanceof InvalidArgument
                    || context.isClosed().getAsBoolean()
                    || feed.isReady()
                    || context.roster().hosts().known()
                    || rosters.hasHosts());
        }

        private CompletableFuture<HostRoster> selectLater(Throwable error) {
            lastFailure = Failures.of(error);
            CompletableFuture<Void> pause = new CompletableFuture<>();
            context.timer().after(RETRY, () -> pause.complete(null));
            return pause.thenCompose(_ -> awaitRoster());
        }

        @Override
        public CompletableFuture<HostRoster> rosterForRetry(HostRoster used, Urgency urgency) {
            return select(urgency, /* isRetry= */ true).exceptionally(_ -> used);
        }

        @Override
        public Optional<RegistryException> lastFailure() {
            return Optional.ofNullable(lastFailure);
        }

        @Override
        public void callEnded() {
            hasEnded = true;
            Future<?> pending = query;
            if (pending != null) {
                pending.cancel(false);
            }
        }
    }
}
