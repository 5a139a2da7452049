// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.Output;
import io.tagbahn.cli.console.ProcessSignals;
import io.tagbahn.cli.console.StopSignal;
import io.tagbahn.concurrent.NonBlockingOutput;
import io.tagbahn.server.node.OptimizingCompiler;
import io.tagbahn.text.Causes;
import io.tagbahn.text.DurableFiles;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.LogManager;

/** The entry point. Connects a command to the process's streams, signals and exit code. */
public final class Main {

    /**
     * Upper bound on a graceful shutdown after SIGTERM. {@code serve} and {@code register} have shorter limits of their
     * own; {@code cluster} stops its nodes one at a time.
     */
    private static final long STOP_SECONDS_MAX = 300;

    /** How long a daemon waits for the reader of a standard stream, for example before it exits. */
    private static final Duration OUTPUT_PATIENCE = Duration.ofSeconds(2);

    private Main() {}

    public static void main(String[] args) {
        // Libraries change the case of text and format numbers in the default locale.
        Locale.setDefault(Locale.US);
        configureLogging();
        NonBlockingOutput stderr = new NonBlockingOutput("stderr", new FileOutputStream(FileDescriptor.err));
        NonBlockingOutput stdout = new NonBlockingOutput("stdout", new FileOutputStream(FileDescriptor.out));
        PrintStream err = new PrintStream(stderr, true, StandardCharsets.UTF_8);
        System.setErr(err); // for libraries and uncaught exceptions
        if (args.length > 0 && args[0].equals("serve")) {
            OptimizingCompiler.lowerPriority();
        }
        Runnable stopBlocking = () -> {
            stderr.start(Duration.ZERO);
            stdout.start(OUTPUT_PATIENCE);
        };
        Output out = new Output(stdout, () -> holds("test -t 1"), () -> holds("test -t 0 && test -t 1 && test -t 2"));
        StopSignal stop = new StopSignal(ProcessSignals::handle);
        CountDownLatch ended = new CountDownLatch(1);
        AtomicInteger exitCode = new AtomicInteger(ExitCode.UNAVAILABLE);
        Thread stopper = new Thread(() -> stopGracefully(stop, ended, exitCode), "tagbahn-stop");
        Runtime.getRuntime().addShutdownHook(stopper);
        int result = new Tagbahn(new Environment(
                        System.in,
                        out,
                        err,
                        () -> holds("test -t 2"),
                        System.getenv(),
                        System::nanoTime,
                        stop,
                        stopBlocking,
                        Duration.ZERO))
                .run(args);
        stdout.drain(OUTPUT_PATIENCE);
        exitCode.set(result == ExitCode.DONE ? syncOutput(err) : result);
        stderr.drain(OUTPUT_PATIENCE);
        ended.countDown();
        // After a signal this blocks, and the shutdown hook halts with the command's exit code.
        System.exit(exitCode.get());
    }

    /** Makes {@code tagbahn export > FILE} and the like durable. Returns the exit code. */
    private static int syncOutput(PrintStream err) {
        Path output = Path.of("/dev/stdout");
        try {
            if (Files.isRegularFile(output) && Files.size(output) > 0) {
                FileDescriptor.out.sync();
                DurableFiles.syncDirectoryOf(output.toRealPath());
            }
            return ExitCode.DONE;
        } catch (NoSuchFileException | AccessDeniedException e) {
            return ExitCode.DONE; // The file has no name, or none that this user can see.
        } catch (IOException e) {
            err.println("tagbahn: cannot write the output to disk: " + Causes.describe(e));
            return ExitCode.UNAVAILABLE;
        }
    }

    /** Must run before anything logs. */
    static void configureLogging() {
        System.setProperty("java.util.logging.manager", ShutdownSafeLogging.class.getName());
    }

    /** Asks the shell, because {@link System#console()} also depends on standard input and on the JDK's version. */
    private static boolean holds(String terminalTest) {
        try {
            return new ProcessBuilder("/bin/sh", "-c", terminalTest)
                            .inheritIO()
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Keeps logging alive during shutdown. The JDK's manager closes all handlers in its own shutdown hook. */
    public static final class ShutdownSafeLogging extends LogManager {

        @Override
        public void reset() {
            // The JDK calls this at shutdown.
        }
    }

    /** The shutdown hook. Runs after a signal, and also after a normal exit. */
    private static void stopGracefully(StopSignal stop, CountDownLatch ended, AtomicInteger exitCode) {
        if (ended.getCount() == 0 || !stop.isGraceful()) {
            return;
        }
        stop.raise();
        try {
            if (ended.await(STOP_SECONDS_MAX, TimeUnit.SECONDS)) {
                // Otherwise the JVM would exit with 143 even after a clean shutdown.
                Runtime.getRuntime().halt(exitCode.get());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
