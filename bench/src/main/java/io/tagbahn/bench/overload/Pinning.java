// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.overload;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Pins processes to cores with {@code taskset}, so that load generators do not compete with the nodes. */
final class Pinning {

    /** Read before pinning, because a pinned process sees only its own cores. */
    static final int PROCESSORS = Runtime.getRuntime().availableProcessors();

    private static final int SECONDS_MAX = 10;
    private static final Pattern COMPILER = Pattern.compile("C[12] Compiler");

    private Pinning() {}

    /** Whether this machine has at least two cores and a working {@code taskset}. */
    static boolean isPossible() {
        return PROCESSORS > 1
                && run(List.of(
                        "taskset", "-p", Long.toString(ProcessHandle.current().pid())));
    }

    /** Pins all threads of a process to a list of cores, such as {@code 0} or {@code 1-3}. */
    static boolean pin(long pid, String processors) {
        return run(List.of("taskset", "-a", "-c", "-p", processors, Long.toString(pid)));
    }

    /** Unpins this process and any children it starts from now on. */
    static boolean release() {
        return pin(ProcessHandle.current().pid(), "0-" + (PROCESSORS - 1));
    }

    /** Pins only the JIT compiler threads of a JVM. */
    static boolean pinCompilers(long pid, String processors) {
        return threads(pid).stream()
                .filter(Pinning::isCompiler)
                .allMatch(thread -> run(List.of(
                        "taskset", "-c", "-p", processors, thread.getFileName().toString())));
    }

    private static boolean isCompiler(Path thread) {
        try {
            return COMPILER.matcher(Files.readString(thread.resolve("comm"))).lookingAt();
        } catch (IOException e) {
            return false; // the thread has exited
        }
    }

    /** Lowers the priority of all threads of a process. */
    static boolean lowerPriority(long pid) {
        List<String> command = new ArrayList<>(List.of("renice", "-n", "5", "-p"));
        threads(pid).forEach(thread -> command.add(thread.getFileName().toString()));
        return run(command);
    }

    private static List<Path> threads(long pid) {
        try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
            return threads.toList();
        } catch (IOException e) {
            return List.of(); // no /proc on this system
        }
    }

    private static boolean run(List<String> command) {
        try {
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return process.waitFor(SECONDS_MAX, TimeUnit.SECONDS) && process.exitValue() == 0;
        } catch (IOException e) {
            return false; // the command is not installed
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
