// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.console;

import io.tagbahn.model.NotReady;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A request to stop the command (SIGINT or SIGTERM). Once raised, it stays raised. Thread-safe. */
public final class StopSignal {

    private static final Logger log = LoggerFactory.getLogger(StopSignal.class);

    private final CompletableFuture<Void> raised = new CompletableFuture<>();
    private volatile boolean graceful;
    private volatile Runnable reload = () -> {};

    private final BiConsumer<String, Runnable> signals;

    /** Creates one that is not connected to the process's signals. */
    public StopSignal() {
        this((name, handler) -> {});
    }

    /** @param signals installs a handler for the signal with a name */
    public StopSignal(BiConsumer<String, Runnable> signals) {
        this.signals = signals;
    }

    /** Passes these signals to a listener, instead of letting them stop the command. {@link #raise} counts as {@code TERM}. */
    public void intercept(List<String> names, Consumer<String> listener) {
        enableGracefulStop();
        raised.minimalCompletionStage().thenRun(() -> listener.accept("TERM"));
        names.forEach(name -> signals.accept(name, () -> listener.accept(name)));
    }

    /** Makes SIGHUP {@linkplain #onReload reload} the command's files, unless the signal means that its terminal was closed. */
    public void surviveHangUp() {
        boolean hadTerminal = ProcessSignals.hasTerminal();
        signals.accept("HUP", () -> {
            if (hadTerminal && !ProcessSignals.hasTerminal()) {
                raise();
            } else if (!isRaised()) {
                log.info("received SIGHUP; reloading files");
                reload.run();
            }
        });
    }

    /** Sets what SIGHUP does after {@link #surviveHangUp}. The task runs on a thread of its own, and may block. */
    public void onReload(Runnable task) {
        reload = task;
    }

    /** Declares that the command shuts down gracefully on a signal. Otherwise a signal ends the process immediately. */
    public void enableGracefulStop() {
        graceful = true;
    }

    public boolean isGraceful() {
        return graceful;
    }

    public void raise() {
        raised.complete(null);
    }

    public boolean isRaised() {
        return raised.isDone();
    }

    /**
     * Aborts a long-running command after a signal.
     *
     * @throws NotReady if the signal was raised
     */
    public void check() {
        if (isRaised()) {
            throw new NotReady("interrupted before completion", Optional.empty());
        }
    }

    /** Waits for the signal. */
    public void await() {
        raised.join();
    }

    /** Waits for the signal with a timeout, and returns whether it was raised. */
    public boolean await(Duration timeout) {
        try {
            raised.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e); // the future never fails
        }
    }

    /** Waits until the signal is raised or the future completes, normally or not. {@link #isRaised} tells which. */
    public void awaitOr(CompletableFuture<?> other) {
        CompletableFuture.anyOf(raised, other).handle((done, error) -> done).join();
    }
}
