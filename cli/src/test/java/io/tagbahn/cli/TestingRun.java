// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static java.util.Objects.requireNonNull;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.tagbahn.cli.command.RegistryOptions;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.Output;
import io.tagbahn.cli.console.StopSignal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Runs the command in this process and captures its output. */
final class TestingRun {

    private final Map<String, String> variables = new HashMap<>();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Map<String, Runnable> signalHandlers = new ConcurrentHashMap<>();
    private final StopSignal stop = new StopSignal(signalHandlers::put);
    private byte[] in = {};
    private boolean isInteractive;
    private Duration timeoutMin = PATIENCE;

    /** Runs the command against a node. */
    static Outcome at(TestingNode node, String... args) {
        return new TestingRun().with(RegistryOptions.VARIABLE, node.address()).run(args);
    }

    /** Runs a command that needs no node. */
    static Outcome of(String... args) {
        return new TestingRun().run(args);
    }

    TestingRun with(String variable, String value) {
        variables.put(variable, value);
        return this;
    }

    TestingRun input(String text) {
        in = text.getBytes(StandardCharsets.UTF_8);
        return this;
    }

    TestingRun input(byte[] bytes) {
        in = bytes.clone();
        return this;
    }

    /** Runs the command as on a terminal, at which the user types this answer. */
    TestingRun answering(String answer) {
        isInteractive = true;
        return input(answer);
    }

    /** Runs the command with the timeouts that users have. */
    TestingRun withDefaultTimeouts() {
        timeoutMin = Duration.ZERO;
        return this;
    }

    StopSignal stop() {
        return stop;
    }

    /** Delivers a signal that the command has intercepted. */
    void signal(String name) {
        requireNonNull(signalHandlers.get(name), name).run();
    }

    /** The standard output so far. */
    String out() {
        return out.toString(StandardCharsets.UTF_8);
    }

    byte[] outBytes() {
        return out.toByteArray();
    }

    String err() {
        return err.toString(StandardCharsets.UTF_8);
    }

    Outcome run(String... args) {
        Environment environment = new Environment(
                new ByteArrayInputStream(in),
                new Output(out, () -> false, () -> isInteractive),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                () -> isInteractive,
                variables,
                System::nanoTime,
                stop,
                () -> {},
                timeoutMin);
        int exitCode = new Tagbahn(environment).run(args);
        return new Outcome(exitCode, out(), err());
    }

    /** The result of a run. */
    record Outcome(int exitCode, String out, String err) {

        JsonElement json() {
            return JsonParser.parseString(out);
        }
    }
}
