// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.testsupport;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.logging.ConsoleHandler;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/** Keeps the latest lines that the nodes and clients of a test class log, and prints them only if a test fails. */
public final class FailureLog extends Handler implements TestExecutionListener {

    private static final int LINES_MAX = 300;

    // Strong references: the JDK holds loggers weakly and would lose their configuration.
    private static final Logger ROOT = Logger.getLogger("");
    private static final Logger TAGBAHN = Logger.getLogger("io.tagbahn");

    private final Deque<String> lines = new ArrayDeque<>();

    /** JUnit's service loader calls this constructor. */
    public FailureLog() {}

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        for (Handler handler : ROOT.getHandlers()) {
            if (handler instanceof ConsoleHandler) {
                ROOT.removeHandler(handler);
            }
        }
        TAGBAHN.setLevel(Level.INFO);
        TAGBAHN.setUseParentHandlers(false);
        TAGBAHN.addHandler(this);
    }

    @Override
    public void testPlanExecutionFinished(TestPlan plan) {
        TAGBAHN.removeHandler(this);
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        add("-- " + test.getDisplayName());
    }

    @Override
    public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (result.getStatus() == TestExecutionResult.Status.FAILED) {
            System.err.println("The log before " + test.getDisplayName() + " failed:\n" + String.join("\n", lines));
            lines.clear();
        } else if (ClassCleanup.isTopLevelClass(test)) {
            lines.clear();
        }
    }

    @Override
    public void publish(LogRecord entry) {
        StringWriter line = new StringWriter();
        line.append(entry.getInstant() + " " + entry.getLevel() + " ["
                + Thread.currentThread().getName() + "] " + entry.getMessage());
        if (entry.getThrown() != null) {
            entry.getThrown().printStackTrace(new PrintWriter(line.append('\n')));
        }
        add(line.toString());
        // A command that runs in this JVM prints what reaches the root logger, at the level that it has chosen.
        ROOT.log(entry);
    }

    private synchronized void add(String line) {
        if (lines.size() == LINES_MAX) {
            lines.removeFirst();
        }
        lines.addLast(line);
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
}
