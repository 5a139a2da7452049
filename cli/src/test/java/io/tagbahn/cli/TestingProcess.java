// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.command.RegistryOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs the distribution's {@code bin/tagbahn} as a separate process. */
final class TestingProcess implements AutoCloseable {

    /** Generous: most waits take a second, but test machines are busy. */
    private static final Duration WAIT_MAX = Duration.ofMinutes(5);

    private static final Path DISTRIBUTION = Path.of("target", "tagbahn").toAbsolutePath();

    private final Process process;
    private final Path out;
    private final Path err;

    private TestingProcess(Process process, Path out, Path err) {
        this.process = process;
        this.out = out;
        this.err = err;
    }

    static Path script() {
        return DISTRIBUTION.resolve("bin").resolve("tagbahn");
    }

    /**
     * Starts the command and redirects its output to files in the folder. Its JVMs do without the C2 compiler, which would
     * not pay off before the test ends.
     */
    static TestingProcess start(Path folder, String... args) {
        return start(folder, script(), Map.of("TAGBAHN_JVM_OPTS", "-XX:TieredStopAtLevel=1"), args);
    }

    /** Starts the command without the launcher, on the classes of this test. */
    static TestingProcess startJvm(Path folder, List<String> options, String... args) {
        List<String> line = new ArrayList<>(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        line.addAll(options);
        line.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
        line.addAll(List.of(args));
        return start(
                folder, Path.of(System.getProperty("java.home"), "bin", "java"), Map.of(), line.toArray(String[]::new));
    }

    static TestingProcess start(Path folder, Path program, Map<String, String> variables, String... args) {
        List<String> line = new ArrayList<>();
        line.add(program.toString());
        line.addAll(List.of(args));
        try {
            Path out = Files.createTempFile(folder, "out", ".txt");
            Path err = Files.createTempFile(folder, "err", ".txt");
            ProcessBuilder builder = new ProcessBuilder(line)
                    .directory(folder.toFile())
                    .redirectOutput(out.toFile())
                    .redirectError(err.toFile());
            builder.environment().put("XDG_STATE_HOME", folder.resolve("state").toString());
            builder.environment().put("XDG_CACHE_HOME", folder.resolve("cache").toString());
            builder.environment().remove(RegistryOptions.VARIABLE);
            // The child must not inherit the test JVM's options; it would report them on standard error.
            builder.environment().remove("JAVA_TOOL_OPTIONS");
            builder.environment().putAll(variables);
            return new TestingProcess(builder.start(), out, err);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    long pid() {
        return process.pid();
    }

    ProcessHandle handle() {
        return process.toHandle();
    }

    String out() {
        return read(out);
    }

    String err() {
        return read(err);
    }

    /** Waits for a line of standard output with the given prefix and returns the rest of the line. */
    String awaitLine(String start) {
        await().atMost(WAIT_MAX)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> out().contains("\n" + start) || out().startsWith(start) || !process.isAlive());
        return out().lines()
                .filter(line -> line.startsWith(start))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no line '" + start + "': " + out() + err()))
                .substring(start.length());
    }

    /** Sends SIGTERM. */
    TestingProcess terminate() {
        process.destroy();
        return this;
    }

    int exitCode() {
        return exitCode(WAIT_MAX);
    }

    int exitCode(Duration longest) {
        assertThat(endsWithin(longest))
                .as("%s has ended; it said %s%s", process, out(), err())
                .isTrue();
        return process.exitValue();
    }

    boolean endsWithin(Duration longest) {
        try {
            return process.waitFor(longest.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    void signal(String name) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("sh", "-c", "kill -s " + name + " " + pid())
                        .start()
                        .waitFor())
                .isZero();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }

    private static String read(Path file) {
        try {
            return Files.readString(file, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
