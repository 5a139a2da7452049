// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.testing;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** A child JVM that runs a class from this class path and writes its output to a file. */
public final class ChildProcess implements AutoCloseable {

    private static final String READY = "tagbahn.testing.ready";
    private static final Duration READY_WITHIN = Duration.ofMinutes(3);
    private static final Duration STOPPED_WITHIN = Duration.ofSeconds(60);

    private final String name;
    private final Path log;
    private final Process process;

    private ChildProcess(String name, Path log, Process process) {
        this.name = name;
        this.log = log;
        this.process = process;
    }

    /**
     * Starts the process and waits until it calls {@link #ready}.
     *
     * @param folder holds the process's files, which are named after it
     */
    public static ChildProcess start(Path folder, String name, Class<?> main, String... arguments) {
        Path log = folder.resolve(name + ".log");
        Path ready = folder.resolve(name + ".ready");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1", // the processes are short-lived
                "-XX:+UseSerialGC",
                "-Xmx256m",
                "-D" + READY + '=' + ready,
                "-classpath",
                System.getProperty("java.class.path"),
                main.getName()));
        command.addAll(List.of(arguments));
        try {
            Files.deleteIfExists(ready);
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                    .start();
            ChildProcess child = new ChildProcess(name, log, process);
            child.awaitReady(ready);
            return child;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Called by the child process to signal that it is ready. */
    public static void ready() {
        try {
            Files.createFile(Path.of(Objects.requireNonNull(System.getProperty(READY), READY)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void awaitReady(Path ready) {
        try {
            await().atMost(READY_WITHIN).until(() -> Files.exists(ready) || !process.isAlive());
        } finally {
            if (!Files.exists(ready)) {
                process.destroyForcibly();
            }
        }
        if (!Files.exists(ready)) {
            throw new IllegalStateException(name + " exited before it was ready:\n" + printed());
        }
    }

    /** Returns the process's output so far. */
    public String printed() {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends SIGTERM and waits for the process to exit. */
    public void stop() {
        process.destroy();
        try {
            if (!process.waitFor(STOPPED_WITHIN.toNanos(), TimeUnit.NANOSECONDS)) {
                process.destroyForcibly();
                throw new IllegalStateException(name + " did not exit within " + STOPPED_WITHIN + ":\n" + printed());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for " + name + " to exit", e);
        }
    }

    /** Kills the process. Idempotent. */
    @Override
    public void close() {
        process.destroyForcibly();
    }
}
