// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the JVM's optimizing compiler, C2, yield to requests, which a new node would otherwise share its cores with. The JVM's
 * option {@code CompilerThreadPriority} would also hold back the quick compiler, C1, and leave requests in the interpreter.
 */
public final class OptimizingCompiler {

    private static final Logger log = LoggerFactory.getLogger(OptimizingCompiler.class);

    /** Beside a thread that never pauses, this leaves the compiler a tenth of a core, so it does not starve. */
    private static final int NICE_INCREMENT = 10;

    private OptimizingCompiler() {}

    /**
     * Lowers the priority of the C2 thread that the JVM starts with. This lasts until the process ends, so call it only in a
     * process that runs nothing but nodes. It needs no privileges, and does nothing without Linux and {@code renice}.
     */
    public static void lowerPriority() {
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/self/task"))) {
            for (Path thread : threads) {
                String name = Files.readString(thread.resolve("comm"), StandardCharsets.ISO_8859_1);
                if (name.startsWith("C2 Compiler")) {
                    renice(String.valueOf(thread.getFileName()));
                    return;
                }
            }
        } catch (IOException e) {
            log.debug("the optimizing compiler keeps its priority", e);
        }
    }

    private static void renice(String threadId) throws IOException {
        ProcessBuilder renice = new ProcessBuilder("renice", "-n", Integer.toString(NICE_INCREMENT), "-p", threadId);
        renice.environment().put("POSIXLY_CORRECT", "1"); // makes the value relative
        renice.redirectOutput(Redirect.DISCARD).redirectError(Redirect.DISCARD).start();
    }
}
