// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.internal.inference.mirror.QueryQueue.Urgency;
import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.PollingContext;
import io.tagbahn.client.internal.transport.SemanticAnswers;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Selects again after each change of a copy, and delivers the hosts to a follower if they have changed. Updated on the
 * copy's thread; readable from any thread.
 */
public final class SelectorWatch {
    /** How often a selection that has failed is repeated if the copy does not change. */
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final SparqlSelector selector;
    private final LiveQuery.Follower follower;
    private final RegistryCopy data;
    private final ClientContext client;
    private final SelectionPipeline pipeline;
    private final RememberedSelection selection;
    private final CoalescingTask refreshTask;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private @Nullable CompletableFuture<SelectedHosts> awaited;

    /** What the follower was told last, apart from the age of a stale answer. */
    private List<Object> delivered = List.of();

    private volatile Scheduler.Scheduled nextRefresh = () -> {};
    private volatile Optional<SelectedHosts> last = Optional.empty();

    public SelectorWatch(
            SparqlSelector selector, LiveQuery.Follower follower, RegistryCopy data, SelectionPipeline pipeline) {
        this.selector = selector;
        this.follower = follower;
        this.data = data;
        this.client = data.client();
        this.pipeline = pipeline;
        this.refreshTask = new CoalescingTask(data.thread(), client.timer(), this::refresh);
        this.selection = new RememberedSelection(
                selector, pipeline, follower.gracePeriod(), new SelectionHistory(ended), _ -> refreshSoon());
        data.retainFor(follower.gracePeriod());
    }

    public SparqlSelector selector() {
        return selector;
    }

    /** Returns the last selection, unless a later one has failed. */
    public Optional<SelectedHosts> last() {
        return last;
    }

    /** Returns whether a result with a change from before this time is on its way to the follower. */
    public boolean isCatchingUp(long nanos) {
        return last.filter(hosts -> hosts.isCatchingUp(nanos)).isPresent()
                || follower.delivery().isPending();
    }

    public void refreshSoon() {
        refreshTask.request();
    }

    private void refresh() {
        CompletableFuture<SelectedHosts> next = awaited;
        if (next == null) {
            next = selection.get(delivered.isEmpty() ? Urgency.AWAITED : Urgency.REFRESH, /* isRetry= */ false);
            var _ = next.isDone() ? next : next.whenComplete((_, _) -> refreshSoon());
        }
        awaited = next.isDone() ? null : next;
        if (awaited != null) {
            return;
        }
        nextRefresh.cancel();
        Duration pause = RETRY;
        if (next.isCompletedExceptionally()) {
            fail(Failures.of(next.exceptionNow()));
        } else {
            SelectedHosts hosts = next.resultNow();
            publish(hosts);
            pause = hosts.isOutdated() ? PollingContext.PAUSE : hosts.lifetime();
        }
        try {
            nextRefresh = client.timer().after(pause, this::refreshSoon);
        } catch (RejectedExecutionException _) {
            close(); // the client is closed
        }
    }

    private void publish(SelectedHosts hosts) {
        Optional<RegistryException> failure = hosts.lag().registryFailure();
        SemanticAnswer answer = failure.isEmpty() || hosts.answer().freshness().stale()
                ? hosts.answer()
                : SemanticAnswers.marked(
                        hosts.answer(),
                        DegradedReason.INCOMPLETE,
                        new Freshness(Duration.ofNanos(hosts.lag().ageNanos(client)), true));
        deliver(Optional.of(new LiveQuery.Update(answer, hosts.ranking(), Set.of())), failure);
        last = Optional.of(hosts);
    }

    private void fail(RegistryException failure) {
        last = Optional.empty();
        pipeline.failed(selector, failure);
        deliver(Optional.empty(), Optional.of(failure));
    }

    private void deliver(Optional<LiveQuery.Update> update, Optional<RegistryException> failure) {
        data.logFailure(this, failure);
        Optional<SemanticAnswer> ageless = update.map(LiveQuery.Update::answer)
                .map(answer -> SemanticAnswers.marked(
                        answer,
                        answer.degradedReason(),
                        new Freshness(Duration.ZERO, answer.freshness().stale())));
        List<Object> outcome = List.of(ageless, update.map(LiveQuery.Update::ranking), failure);
        if (!outcome.equals(delivered)) {
            delivered = outcome;
            follower.delivery().deliver(update, failure);
        }
    }

    public void close() {
        refreshTask.end();
        nextRefresh.cancel();
        last = Optional.empty();
        if (ended.complete(null)) {
            data.runOnThread(() -> data.logFailure(this, Optional.empty()));
        }
    }
}
