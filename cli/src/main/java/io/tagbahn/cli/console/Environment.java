// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.console;

import io.tagbahn.model.Secrets;
import io.tagbahn.text.Line;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The process environment of a command. Tests substitute their own.
 *
 * @param in standard input
 * @param out standard output, for results only
 * @param err standard error, for progress, warnings and errors
 * @param errIsTerminal whether standard error is a terminal
 * @param variables environment variables
 * @param nanos a monotonic clock
 * @param stop raised when the command should stop
 * @param stopBlocking makes both outputs drop lines instead of waiting for their readers
 * @param timeoutMin raises the default timeouts of requests
 */
public record Environment(
        InputStream in,
        Output out,
        PrintStream err,
        BooleanSupplier errIsTerminal,
        Map<String, String> variables,
        LongSupplier nanos,
        StopSignal stop,
        Runnable stopBlocking,
        Duration timeoutMin) {

    /** Creates an environment whose outputs never drop lines. */
    public Environment(
            InputStream in,
            Output out,
            PrintStream err,
            Map<String, String> variables,
            LongSupplier nanos,
            StopSignal stop) {
        this(in, out, err, () -> false, variables, nanos, stop, () -> {}, Duration.ZERO);
    }

    /** Returns a default timeout, raised to {@link #timeoutMin}. */
    public Duration timeout(Duration usual) {
        return usual.compareTo(timeoutMin) < 0 ? timeoutMin : usual;
    }

    /** Returns an environment in which no default timeout is shorter than this. */
    public Environment withTimeoutMin(Duration min) {
        return new Environment(in, out, err, errIsTerminal, variables, nanos, stop, stopBlocking, timeout(min));
    }

    /**
     * Declares that the command runs until it is stopped, and that its output only reports on its work. It then shuts down
     * gracefully, survives SIGHUP, and never waits for a reader.
     */
    public void runAsDaemon() {
        stop.enableGracefulStop();
        stop.surviveHangUp();
        stopBlocking.run();
    }

    /** Returns an environment variable, or empty if it is unset or blank. Strips the CR that an env file may leave. */
    public Optional<String> variable(String name) {
        return Optional.ofNullable(variables.get(name)).map(Line::strip).filter(value -> !value.isEmpty());
    }

    /** Returns true if a variable is set but blank, as {@code NAME=$UNSET} in a script leaves it. */
    public boolean isBlank(String name) {
        return variables.containsKey(name) && variable(name).isEmpty();
    }

    /** Prints a status line to standard error. */
    public void printStatus(String message) {
        err.println("tagbahn: " + TerminalText.line(Secrets.redact(message)));
    }

    /** Prints a warning to standard error. The label tells it from the error of a failed command. */
    public void printWarning(String message) {
        printStatus("warning: " + message);
    }

    /** Asks a question on standard error. Returns true only if the answer is yes. */
    public boolean confirm(String question) {
        out.flush();
        err.print(question + " [y/N] ");
        err.flush();
        try {
            String answer = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8)).readLine();
            return answer != null && answer.strip().matches("(?i)y|yes");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the answer", e);
        }
    }

    /** Prints what to do next, indented below a status line. */
    public void printHint(String hint) {
        err.println("  " + TerminalText.line(Secrets.redact(hint)));
    }
}
