// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.watches;

import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.HostBudget;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.NodeAffinity;
import io.tagbahn.client.internal.transport.PollingContext;
import io.tagbahn.client.internal.transport.WatchUpdate;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.Instance;
import io.tagbahn.model.RegistryException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Long-polls one node for the changes of a result, and passes whole results to an observer. */
public final class WatchLoop {

    private static final Logger log = LoggerFactory.getLogger(WatchLoop.class);

    private static final Duration WAIT = Duration.ofSeconds(30);
    /** Allowance on top of the wait. The sum is doubled, because a first attempt gets only half of the deadline. */
    private static final Duration SLACK = Duration.ofSeconds(5);

    /** How long a watch stays with a node before it checks whether the client's favourite node is available. */
    private static final Duration STAY = Duration.ofSeconds(25);

    private static final Future<?> NO_POLL = CompletableFuture.completedFuture(null);

    private final PollingContext polling;
    private final LookupQuery<?> target;
    private final Observer observer;
    private final NodeAffinity affinity = new NodeAffinity();
    private volatile Optional<String> token = Optional.empty();
    /** The result that a delta applies to. Empty while the watch needs a whole result. */
    private volatile Optional<WatchUpdate> base = Optional.empty();

    /** The token of a result that did not fit. The watch waits for it to change, instead of downloading it again and again. */
    private volatile Optional<String> refused = Optional.empty();

    /** The hosts that the observer has. */
    private volatile List<List<Instance>> known = List.of();

    private final HostBudget budget = new HostBudget();
    private volatile boolean closed;
    private volatile Future<?> poll = NO_POLL;
    private OptionalLong restartNanos = OptionalLong.empty();
    private int failures;
    private long respondedNanos;
    private long releasedNanos;

    /** Receives updates and errors, from one thread at a time. Implementations must not block. */
    public interface Observer {
        void onUpdate(WatchUpdate answer);

        void onError(RegistryException error);

        /** The registry has restarted, so the next updates may lack instances that are alive. */
        default void onRestart() {}

        /** The watch was closed: deliver nothing more, not even pending updates. */
        default void closed() {}
    }

    public WatchLoop(PollingContext polling, LookupQuery<?> target, Observer observer) {
        this.polling = polling;
        this.target = target;
        this.observer = observer;
        this.respondedNanos = polling.nanos().getAsLong() - PollingContext.PAUSE.toNanos();
        this.releasedNanos = respondedNanos;
    }

    /** Notes the hosts that the observer has from an earlier watch, so that they need no room a second time. */
    WatchLoop replacing(List<List<Instance>> hosts) {
        budget.takeOver(hosts);
        known = hosts;
        return this;
    }

    public WatchLoop start() {
        next();
        return this;
    }

    private void next() {
        if (hasEnded()) {
            release();
            return;
        }
        long nowNanos = polling.nanos().getAsLong();
        if (nowNanos - releasedNanos >= STAY.toNanos()) {
            releasedNanos = nowNanos;
            affinity.release();
        }
        CompletableFuture<WatchUpdate> call = polling.calls()
                .longPoll(
                        WAIT.plus(SLACK).multipliedBy(2),
                        affinity,
                        (node, context) -> node.semantics()
                                .watch(target, refused.or(() -> token), takesDelta(), waitOf(context), context));
        poll = call;
        if (closed) {
            call.cancel(false); // close() may have missed this poll
        }
        CompletionStage<WatchUpdate> stage = call;
        stage.whenComplete((answer, error) -> {
            poll = NO_POLL; // a refused response must not stay in memory
            if (hasEnded()) {
                release();
            } else if (error == null) {
                received(answer);
            } else {
                refused = Optional.empty();
                failed(Failures.of(error));
            }
        });
    }

    /** The first poll says so too, because only then does its token serve as the base of a delta. */
    private boolean takesDelta() {
        return refused.isEmpty() && (token.isEmpty() || base.isPresent());
    }

    private void received(WatchUpdate answer) {
        if (refused.isPresent() && !answer.changed()) {
            refused = budget.mayFitNow(polling.nanos().getAsLong()) ? Optional.empty() : Optional.of(answer.token());
            scheduleNext(PollingContext.PAUSE);
        } else {
            refused = Optional.empty();
            whole(answer).ifPresentOrElse(result -> admit(result, answer), this::askForWholeResult);
        }
    }

    private void admit(WatchUpdate result, WatchUpdate response) {
        Optional<RegistryException> refusal =
                budget.replace(result, response, polling.nanos().getAsLong());
        if (refusal.isPresent()) {
            refused = Optional.of(result.token());
            failed(refusal.get());
        } else {
            WatchUpdate shared = response.changed() && response.delta().isEmpty() ? result.sharing(known) : result;
            if (shared.changed()) {
                known = shared.hosts();
            }
            responded(shared);
        }
    }

    /** Returns a response as a whole result, or empty if it is a delta that does not fit. */
    private Optional<WatchUpdate> whole(WatchUpdate answer) {
        return answer.delta().isEmpty()
                ? Optional.of(answer)
                : base.flatMap(previous -> answer.delta().get().apply(target, previous, answer));
    }

    private void askForWholeResult() {
        log.warn(
                "the registry sent a change that does not fit the last result of {}; asking for the whole result",
                target);
        base = Optional.empty();
        scheduleNext(polling.pauseAfter(failures++));
    }

    /** Asks once more, so that the registry records the caller before the poll in flight has ended. */
    @SuppressWarnings("FutureReturnValueIgnored") // if it fails, the next poll is recorded
    public void announce() {
        if (!hasEnded()) {
            // On the timer, because the token source may block the caller's event loop.
            polling.after(
                    PollingContext.PAUSE,
                    () -> polling.calls()
                            .read((node, context) ->
                                    node.semantics().watch(target, Optional.empty(), false, Duration.ZERO, context)));
        }
    }

    public boolean hasEnded() {
        return closed || polling.isClosed().getAsBoolean();
    }

    private void release() {
        forgetFailure();
        budget.close();
        base = Optional.empty(); // a timer or an abandoned poll may still refer to this watch
        known = List.of();
    }

    private void forgetFailure() {
        polling.calls().counters().staleWatches.remove(this);
    }

    /** After a failure, the node is asked to respond at once, so that the recovery is known even if nothing has changed. */
    private Duration waitOf(CallContext context) {
        return (failures > 0 && refused.isEmpty()) || context.attempt() > 0 ? Duration.ZERO : WAIT;
    }

    private void responded(WatchUpdate answer) {
        long nowNanos = polling.nanos().getAsLong();
        Duration pause = polling.pauseSince(respondedNanos);
        respondedNanos = nowNanos + pause.toNanos();
        failures = 0;
        forgetFailure();
        OptionalLong restart = polling.calls().restarts().lastRestartNanos();
        if (token.isPresent() && !restart.equals(restartNanos)) {
            observer.onRestart();
        }
        restartNanos = restart;
        polling.calls().restarts().resumePolls();
        token = Optional.of(answer.token());
        if (answer.changed()) {
            base = Optional.of(answer);
        }
        observer.onUpdate(answer);
        scheduleNext(pause);
    }

    /** No error ends a watch. Even a rejection may pass, as when a result shrinks below the size limit or a name starts to resolve. */
    private void failed(RegistryException error) {
        observer.onError(error);
        polling.calls()
                .counters()
                .staleWatches
                .putIfAbsent(this, polling.nanos().getAsLong());
        endUnless(polling.afterBackoff(failures++, this::next));
    }

    private void scheduleNext(Duration pause) {
        endUnless(polling.after(pause, this::next));
    }

    /** It never writes false, which could undo a concurrent {@link #close}. */
    private void endUnless(boolean isScheduled) {
        if (!isScheduled) {
            closed = true;
        }
    }

    /** Stops the watch and gives up the poll in flight. Idempotent. */
    public void close() {
        closed = true;
        release();
        poll.cancel(false);
        observer.closed();
    }
}
