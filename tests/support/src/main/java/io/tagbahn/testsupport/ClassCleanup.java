// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.testsupport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.stream.Stream;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/** Releases what a test class has left behind, latest first, so that a failed test does not disturb the classes after it. */
public final class ClassCleanup implements TestExecutionListener {

    private static final Deque<Runnable> actions = new ConcurrentLinkedDeque<>();

    /** JUnit's service loader calls this constructor. */
    public ClassCleanup() {}

    /** Runs an action when the current test class has ended. */
    public static void add(Runnable action) {
        actions.push(action);
    }

    /** Creates a directory that lasts until the current test class has ended. */
    public static Path newDirectory() {
        try {
            Path directory = Files.createTempDirectory("tagbahn-test");
            add(() -> delete(directory));
            return directory;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void delete(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The id of a top-level class has one segment for the engine, and one of its own. */
    static boolean isTopLevelClass(TestIdentifier test) {
        return test.getUniqueIdObject().getSegments().size() == 2;
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        while (isTopLevelClass(test) && !actions.isEmpty()) {
            actions.pop().run();
        }
    }
}
