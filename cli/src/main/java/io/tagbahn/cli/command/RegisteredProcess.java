// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.ProcessSignals;
import io.tagbahn.client.Registration;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.text.Causes;
import io.tagbahn.text.Durations;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a child process and keeps an instance registered while it runs.
 *
 * <p>The child does not depend on the registry: it is stopped only if the first registration is rejected, which is a
 * mistake in the command line.
 */
final class RegisteredProcess {

    /** These signals deregister the instance, and are forwarded only after the drain, so that callers leave while it serves. */
    private static final List<String> STOP_SIGNALS = List.of("TERM", "INT");

    /** These are forwarded at once. {@code QUIT} is missing because the JVM lets no program handle it. */
    private static final List<String> OTHER_SIGNALS = List.of("HUP", "USR1", "USR2", "WINCH");

    /** The signals that the user may choose to stop the child. */
    static final List<String> CHILD_STOP_SIGNALS =
            List.of("TERM", "INT", "QUIT", "HUP", "USR1", "USR2", "WINCH", "KILL");

    /** The launcher may change these for this JVM. It then keeps the child's value, or an empty one for none, under {@link #KEPT}. */
    private static final List<String> LAUNCHER_VARIABLES =
            List.of("LC_ALL", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS", "_JAVA_SR_SIGNUM");

    private static final String KEPT = "TAGBAHN_CALLER_";

    private enum Phase {
        SERVING,
        /** The instance is deregistered, and the child has not been told to stop yet. */
        DRAINING,
        STOPPING
    }

    private final Environment environment;
    private final Duration startDelayMax;
    private final Duration drain;
    private final Optional<String> stopSignal;
    private final Predicate<Registration> deregister;

    /** Work for the command's thread, from signal handlers and the client. Each event adds one task. */
    private final BlockingQueue<Runnable> events = new LinkedBlockingQueue<>();

    // Confined to the command's thread.
    private Phase phase = Phase.SERVING;
    private @Nullable Process child;
    private @Nullable Registration registration;
    private @Nullable RegistryException rejection;

    /**
     * @param startDelayMax how long the child's start waits for the registration; with zero, the child starts first
     * @param deregister returns false if the registry did not confirm the deregistration
     * @param drain how long the child keeps serving after a stop signal has deregistered it
     * @param stopSignal what the child gets after the drain, instead of the signal that this process has received
     */
    RegisteredProcess(
            Environment environment,
            Duration startDelayMax,
            Duration drain,
            Optional<String> stopSignal,
            Predicate<Registration> deregister) {
        this.environment = environment;
        this.startDelayMax = startDelayMax;
        this.drain = drain;
        this.stopSignal = stopSignal;
        this.deregister = deregister;
    }

    /**
     * Returns the child's exit code, which is 128 plus the signal's number if a signal killed it.
     *
     * @param ended completes if the registry ends the registration for good
     * @throws RegistryException if the first registration was rejected, once the child has exited
     */
    int run(List<String> command, Supplier<Registration> register, CompletionStage<RegistryException> ended) {
        int exitCode;
        try {
            // A command that cannot start must not supersede the provider that holds the id.
            boolean registersFirst = !startDelayMax.isZero() && isExecutable(command.get(0));
            boolean mayStart = !registersFirst || awaitRegistration(keep(register, ended), ended);
            exitCode = mayStart ? runChild(command, register, ended) : ExitCode.DONE;
        } finally {
            endRegistration();
        }
        if (rejection != null) {
            throw rejection;
        }
        return exitCode;
    }

    private boolean isExecutable(String program) {
        Stream<File> candidates = program.contains(File.separator)
                ? Stream.of(new File(program))
                : Pattern.compile(File.pathSeparator)
                        .splitAsStream(environment.variables().getOrDefault("PATH", "/usr/bin:/bin"))
                        .map(folder -> new File(folder.isEmpty() ? "." : folder, program));
        return candidates.anyMatch(file -> file.isFile() && file.canExecute());
    }

    private Registration keep(Supplier<Registration> register, CompletionStage<RegistryException> ended) {
        Registration kept = register.get();
        registration = kept;
        kept.registered().thenAccept(this::printRegistered);
        kept.firstResponse().whenComplete((grant, error) -> {
            if (error != null && Futures.cause(error) instanceof Overloaded refusal) {
                environment.printWarning("not registered yet; retrying: " + refusal.getMessage());
            }
        });
        ended.thenAccept(reason -> events.add(() -> onEnded(kept, reason)));
        return kept;
    }

    /** Returns false if this command was stopped meanwhile, and throws if the registration was rejected. */
    private boolean awaitRegistration(Registration kept, CompletionStage<RegistryException> ended) {
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        kept.registered().thenRun(() -> answered.complete(true));
        ended.thenRun(() -> answered.complete(true));
        environment.stop().enableGracefulStop();
        environment.stop().awaitOr(answered.completeOnTimeout(false, startDelayMax.toMillis(), TimeUnit.MILLISECONDS));
        if (environment.stop().isRaised()) {
            return false;
        }
        if (!answered.join()) {
            environment.printWarning(
                    "not registered after " + Durations.format(startDelayMax) + "; starting the command anyway");
        }
        RegistryException reason = ended.toCompletableFuture().getNow(null);
        if (kept.grant().isEmpty() && reason != null) {
            registration = null;
            throw reason;
        }
        return true;
    }

    private int runChild(
            List<String> command, Supplier<Registration> register, CompletionStage<RegistryException> ended) {
        environment
                .stop()
                .intercept(
                        Stream.concat(STOP_SIGNALS.stream(), OTHER_SIGNALS.stream())
                                .toList(),
                        signal -> events.add(() -> onSignal(signal)));
        Process process;
        try {
            process = start(command);
        } catch (IOException e) {
            environment.printStatus(
                    "cannot run " + command.get(0) + ": " + Causes.reason(e.getCause() == null ? e : e.getCause()));
            return ExitCode.COMMAND_NOT_STARTED;
        }
        child = process;
        process.onExit().minimalCompletionStage().thenRun(() -> events.add(() -> {}));
        try {
            if (registration == null) {
                keep(register, ended);
            }
            while (process.isAlive()) {
                events.take().run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            process.destroy();
        }
        return process.onExit().join().exitValue();
    }

    private Process start(List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        Map<String, String> variables = builder.environment();
        for (String name : LAUNCHER_VARIABLES) {
            String kept = variables.remove(KEPT + name);
            if (kept != null) {
                variables.compute(name, (same, ours) -> kept.isEmpty() ? null : kept);
            }
        }
        return builder.start();
    }

    /** Standard output belongs to the child. */
    private void printRegistered(LeaseGrant grant) {
        RegisterCommand.printWarnings(environment, grant.warnings());
        environment.printStatus("registered " + grant.instanceId());
    }

    private void onSignal(String signal) {
        if (!STOP_SIGNALS.contains(signal) || phase == Phase.STOPPING) {
            forward(signal);
        } else if (phase == Phase.DRAINING) {
            endDrain(signal);
        } else {
            beginDrain(signal);
        }
    }

    private void beginDrain(String signal) {
        phase = Phase.DRAINING;
        if (!endRegistration()) {
            endDrain(signal); // Callers will not hear of it, and the attempt has used up the supervisor's patience.
            return;
        }
        if (!drain.isZero() && Objects.requireNonNull(child).isAlive()) {
            environment.printStatus("stopping the command in " + Durations.format(drain) + ", or on a second signal");
        }
        CompletableFuture.delayedExecutor(drain.toMillis(), TimeUnit.MILLISECONDS, events::add)
                .execute(() -> endDrain(signal));
    }

    private void endDrain(String signal) {
        if (phase == Phase.DRAINING) {
            phase = Phase.STOPPING;
            forward(stopSignal.orElse(signal));
        }
    }

    private void forward(String signal) {
        ProcessSignals.send(signal, Objects.requireNonNull(child));
    }

    private void onEnded(Registration kept, RegistryException reason) {
        registration = null;
        if (kept.grant().isEmpty()) {
            rejection = reason;
            phase = Phase.STOPPING;
            forward(stopSignal.orElse("TERM"));
        } else {
            environment.printWarning("the command keeps running, but is no longer registered: " + reason.getMessage());
        }
    }

    private boolean endRegistration() {
        Registration kept = registration;
        registration = null;
        return kept == null || deregister.test(kept);
    }
}
