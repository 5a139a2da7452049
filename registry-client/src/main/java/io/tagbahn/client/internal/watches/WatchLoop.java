// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.watches;

import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.PollingContext;
import io.tagbahn.client.internal.transport.RegistryCalls;
import io.tagbahn.client.internal.transport.WatchUpdate;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryException;
import java.time.Duration;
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

    private final PollingContext polling;
    private final LookupQuery<?> target;
    private final Observer observer;
    private final RegistryCalls.NodeAffinity affinity = new RegistryCalls.NodeAffinity();
    private volatile Optional<String> token = Optional.empty();
    /** The result that a delta applies to. Empty while the watch needs a whole result. */
    private volatile Optional<WatchUpdate> base = Optional.empty();

    private volatile boolean closed;
    private volatile Future<?> poll = CompletableFuture.completedFuture(null);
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

    public WatchLoop start() {
        next();
        return this;
    }

    private void next() {
        if (hasEnded()) {
            forgetFailure();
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
                        (node, context) ->
                                node.semantics().watch(target, token, takesDelta(), waitOf(context), context));
        poll = call;
        if (closed) {
            call.cancel(false); // close() may have missed this poll
        }
        CompletionStage<WatchUpdate> stage = call;
        stage.whenComplete((answer, error) -> {
            if (hasEnded()) {
                forgetFailure();
            } else if (error == null) {
                whole(answer).ifPresentOrElse(this::responded, this::askForWholeResult);
            } else {
                failed(Failures.of(error));
            }
        });
    }

    /** The first poll says so too, because only then does its token serve as the base of a delta. */
    private boolean takesDelta() {
        return token.isEmpty() || base.isPresent();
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

    private void forgetFailure() {
        polling.calls().counters().staleWatches.remove(this);
    }

    /** After a failure, the node is asked to respond at once, so that the recovery is known even if nothing has changed. */
    private Duration waitOf(CallContext context) {
        return failures > 0 || context.attempt() > 0 ? Duration.ZERO : WAIT;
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

    private void failed(RegistryException error) {
        observer.onError(error);
        // The client has parsed the pattern, so the node rejects it only while the concept's name does not resolve.
        // The same holds for the terms of a query.
        if (Failures.isInvalidRequest(error)
                && error instanceof InvalidArgument invalid
                && !invalid.field().equals("pattern")
                && !(target instanceof LookupQuery.Ranked)) {
            closed = true; // a retry would fail the same way
            forgetFailure();
            return;
        }
        polling.calls()
                .counters()
                .staleWatches
                .putIfAbsent(this, polling.nanos().getAsLong());
        closed |= !polling.afterBackoff(failures++, this::next);
    }

    private void scheduleNext(Duration pause) {
        closed |= !polling.after(pause, this::next);
    }

    /** Stops the watch and gives up the poll in flight. Idempotent. */
    public void close() {
        closed = true;
        forgetFailure();
        poll.cancel(false);
        observer.closed();
    }
}
