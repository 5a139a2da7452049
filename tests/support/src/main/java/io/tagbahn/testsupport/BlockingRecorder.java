// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.testsupport;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/**
 * Finds the places where threads that must not block wait for a file, a timer or another thread. It uses the JDK's Flight
 * Recorder, which needs no agent and also sees file channels. Waiting for a lock does not count.
 */
public final class BlockingRecorder implements AutoCloseable {

    private static final List<String> EVENTS =
            List.of("FileRead", "FileWrite", "FileForce", "ThreadSleep", "ThreadPark", "JavaMonitorWait");

    private static final Pattern ALLOWED = Pattern.compile(String.join(
            "|",
            // Waiting for work.
            "ThreadPoolExecutor.getTask",
            "ArrayBlockingQueue.poll\\n\\S+WriteQueue.run",
            // Locks.
            "Lock.(lock|readLock|writeLock)(Interruptibly)?\\n",
            // Code is loaded once.
            "ClassLoader.(loadClass|getResource)",
            "ServiceLoader",
            "<clinit>",
            "JavaMonitorWait on .*\\n(?!java.lang.Object.wait)", // another thread initializes the class
            // The kernel's random numbers are always available.
            "NativePRNG",
            // Unlike the command line's log, that of the tests writes on the caller's thread.
            "org.slf4j"));

    private final Recording recording = new Recording();

    /** Starts recording all threads of this JVM. */
    public BlockingRecorder() {
        for (String event : EVENTS) {
            recording
                    .enable("jdk." + event)
                    .withThreshold(Duration.ZERO)
                    .withStackTrace()
                    .with("throttle", "off");
        }
        recording.start();
    }

    /**
     * Ends the recording, and returns the stack of each blocking call.
     *
     * @param threads a regular expression for the names of the threads that must not block
     * @param folder for the recording's file
     */
    public Set<String> on(String threads, Path folder) throws IOException {
        Path file = folder.resolve("blocking-calls.jfr");
        recording.stop();
        recording.dump(file);
        Set<String> calls = new TreeSet<>();
        for (RecordedEvent event : RecordingFile.readAllEvents(file)) {
            String thread = event.getThread() == null ? null : event.getThread().getJavaName();
            if (thread != null && thread.matches(threads) && event.getStackTrace() != null) {
                StringBuilder call = new StringBuilder(event.getEventType().getName() + " on " + thread + "\n");
                event.getStackTrace()
                        .getFrames()
                        .forEach(
                                frame -> call.append(frame.getMethod().getType().getName())
                                        .append('.')
                                        .append(frame.getMethod().getName())
                                        .append('\n'));
                if (!ALLOWED.matcher(call).find()) {
                    calls.add(call.toString());
                }
            }
        }
        return calls;
    }

    @Override
    public void close() {
        recording.close();
    }
}
