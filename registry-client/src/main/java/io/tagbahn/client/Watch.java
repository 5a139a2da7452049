// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A subscription to a discovery result, active until it is closed.
 *
 * <p>The client long-polls one node and switches only if that node fails, because another node may lag behind and
 * report an older result. A slow listener skips intermediate results and receives the newest one.
 */
public final class Watch implements AutoCloseable {

    private static final Duration WAIT = Duration.ofSeconds(30);
    /** Allowance on top of the wait. The sum is doubled, because a first attempt gets only half of the deadline. */
    private static final Duration BESIDES = Duration.ofSeconds(5);

    private final PollingContext loops;
    private final WatchedTarget target;
    private final Told told;
    private final RegistryCalls.Stay stay = new RegistryCalls.Stay();
    private volatile Optional<String> token = Optional.empty();
    private volatile boolean closed;
    private int failures;
    private long answeredNanos;

    /** Receives updates and errors, from one thread at a time. Implementations must not block. */
    interface Told {
        void answer(WatchUpdate answer);

        void error(RegistryException error);

        /** The watch was closed: deliver nothing more, not even pending updates. */
        default void closed() {}
    }

    Watch(PollingContext loops, WatchedTarget target, Told told) {
        this.loops = loops;
        this.target = target;
        this.told = told;
        this.answeredNanos = loops.nanos().getAsLong() - PollingContext.PAUSE.toNanos();
    }

    /** Starts a watch that notifies a listener. */
    static <A> Watch telling(
            PollingContext loops,
            Callbacks callbacks,
            WatchedTarget target,
            Function<WatchUpdate, Optional<A>> answerOf,
            WatchListener<A> listener) {
        Latest<A> latest = new Latest<>(callbacks, loops.timer(), listener);
        return new Watch(loops, target, new Told() {
                    @Override
                    public void answer(WatchUpdate answer) {
                        answerOf.apply(answer).ifPresent(latest::tell);
                    }

                    @Override
                    public void error(RegistryException error) {
                        latest.tell(error);
                    }

                    @Override
                    public void closed() {
                        latest.end();
                    }
                })
                .start();
    }

    Watch start() {
        next();
        return this;
    }

    private void next() {
        if (closed || loops.isClosed().getAsBoolean()) {
            return;
        }
        CompletionStage<WatchUpdate> call = loops.guard()
                .waitingCall(
                        WAIT.plus(BESIDES).multipliedBy(2),
                        stay,
                        (node, context) -> node.meaning().watch(target, token, WAIT, context));
        call.whenComplete((answer, error) -> {
            if (closed) {
                return;
            }
            if (error == null) {
                answered(answer);
            } else {
                failed(Failures.of(error));
            }
        });
    }

    private void answered(WatchUpdate answer) {
        long nowNanos = loops.nanos().getAsLong();
        Duration pause = loops.pauseSince(answeredNanos);
        answeredNanos = nowNanos + pause.toNanos();
        failures = 0;
        token = Optional.of(answer.token());
        told.answer(answer);
        goOn(pause);
    }

    private void failed(RegistryException error) {
        told.error(error);
        if (error instanceof InvalidArgument) {
            closed = true; // a retry would fail the same way
            return;
        }
        goOn(loops.pauseAfter(failures++));
    }

    private void goOn(Duration pause) {
        closed |= !loops.after(pause, this::next);
    }

    /** Stops the watch without waiting for the poll in flight. Idempotent. */
    @Override
    public void close() {
        closed = true;
        told.closed();
    }

    /** Delivers the newest result to a listener, skipping those that it was too slow for. */
    private static final class Latest<A> {
        private final WatchListener<A> listener;
        private final CoalescingTask telling;
        /** The undelivered result and error. Guarded by this. */
        private Optional<A> newest = Optional.empty();

        private Optional<RegistryException> failure = Optional.empty();
        private volatile boolean ended;

        Latest(Callbacks callbacks, Scheduler timer, WatchListener<A> listener) {
            this.listener = listener;
            this.telling = callbacks.coalesced(timer, this::tellNewest);
        }

        void tell(A answer) {
            synchronized (this) {
                newest = Optional.of(answer);
                failure = Optional.empty();
            }
            telling.ask();
        }

        /** Queues an error, which is delivered after any undelivered result. */
        void tell(RegistryException error) {
            synchronized (this) {
                failure = Optional.of(error);
            }
            telling.ask();
        }

        private void tellNewest() {
            Optional<A> answer;
            Optional<RegistryException> error;
            synchronized (this) {
                answer = newest;
                error = failure;
                newest = Optional.empty();
                failure = Optional.empty();
            }
            try {
                answer.filter(each -> !ended).ifPresent(listener::changed);
            } finally {
                error.filter(each -> !ended).ifPresent(listener::failed);
            }
        }

        void end() {
            ended = true;
            telling.end();
        }
    }
}
