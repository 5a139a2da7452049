// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.concurrent;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A standard stream whose writers, once it is {@linkplain #start started}, do not depend on its reader. A thread of its own
 * writes the lines. If too many are waiting, further lines are dropped whole, and counted. Thread-safe.
 */
public final class NonBlockingOutput extends OutputStream {

    /** No further line is accepted while this much is waiting. */
    public static final int WAITING_BYTES_MAX = 1 << 20;

    /** The description of the metric for {@link #droppedLines}. */
    public static final String DROPPED_HELP =
            "Lines of standard error or output that were dropped because nobody read them.";

    private static final Logger log = LoggerFactory.getLogger(NonBlockingOutput.class);

    /** Static, because the standard streams belong to the process. */
    private static final LongAdder droppedInProcess = new LongAdder();

    private final String name;
    private final OutputStream target;
    private volatile boolean started;

    @GuardedBy("this")
    private ByteArrayOutputStream waiting = new ByteArrayOutputStream();

    @GuardedBy("this")
    private boolean writing;

    @GuardedBy("this")
    private Line line = Line.ENDED;

    @GuardedBy("this")
    private long droppedUnreported;

    @GuardedBy("this")
    private long patienceNanos;

    @GuardedBy("this")
    private @Nullable IOException failure;

    /** What happens to the rest of the current line. */
    private enum Line {
        ENDED,
        KEPT,
        DROPPED
    }

    /** @param name the name of the stream, such as {@code stderr} */
    public NonBlockingOutput(String name, OutputStream target) {
        this.name = name;
        this.target = target;
    }

    /** Returns the number of lines that all such streams of this process have dropped. */
    public static long droppedLines() {
        return droppedInProcess.sum();
    }

    /**
     * Stops writing on the caller's thread. Until then, writes block and nothing is dropped. Idempotent.
     *
     * @param patience how long all calls of {@link #flush} together may wait, so that an early failure is reported at once
     */
    public synchronized void start(Duration patience) {
        if (!started) {
            started = true;
            patienceNanos = patience.toNanos();
            Threads.daemon(name + "-writer", this::run).start();
        }
    }

    @Override
    public void write(int oneByte) throws IOException {
        write(new byte[] {(byte) oneByte}, 0, 1);
    }

    /** @throws IOException after the start, if an earlier write has failed */
    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (started) {
            enqueue(bytes, offset, offset + length);
            throwFailure();
        } else {
            target.write(bytes, offset, length);
        }
    }

    private synchronized void enqueue(byte[] bytes, int from, int to) {
        for (int start = from, end = from; start < to; start = end) {
            boolean endsLine = false;
            while (end < to && !endsLine) {
                endsLine = bytes[end++] == '\n';
            }
            if (line == Line.ENDED) {
                line = waiting.size() < WAITING_BYTES_MAX ? Line.KEPT : Line.DROPPED;
            }
            if (line == Line.KEPT) {
                waiting.write(bytes, start, end - start);
            } else if (endsLine) {
                droppedUnreported++;
                droppedInProcess.increment();
            }
            line = endsLine ? Line.ENDED : line;
        }
        notifyAll();
    }

    private synchronized void throwFailure() throws IOException {
        IOException earlier = failure;
        failure = null;
        if (earlier != null) {
            throw earlier;
        }
    }

    @Override
    public synchronized void flush() throws IOException {
        patienceNanos = awaitWritten(patienceNanos);
        throwFailure();
    }

    /** Waits until the waiting lines are written, but at most this long. Call before the process exits. */
    public void drain(Duration limit) {
        awaitWritten(limit.toNanos());
    }

    /** Returns how much of the limit is left. */
    private synchronized long awaitWritten(long limitNanos) {
        long endNanos = System.nanoTime() + limitNanos;
        long leftNanos = limitNanos;
        try {
            while (leftNanos > 0 && (writing || waiting.size() > 0)) {
                TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
                leftNanos = endNanos - System.nanoTime();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return leftNanos;
    }

    private void run() {
        try {
            while (true) {
                writeBatch(take());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized byte[] take() throws InterruptedException {
        writing = false;
        notifyAll();
        while (waiting.size() == 0) {
            wait();
        }
        writing = true;
        byte[] batch = waiting.toByteArray();
        waiting = new ByteArrayOutputStream();
        return batch;
    }

    private void writeBatch(byte[] batch) {
        try {
            target.write(batch);
        } catch (IOException e) {
            failed(batch, e);
            return;
        }
        long dropped = takeDropped();
        if (dropped > 0) {
            log.warn("{} lines of {} were dropped, because it was not read fast enough", dropped, name);
        }
    }

    private synchronized void failed(byte[] batch, IOException error) {
        failure = error;
        for (byte each : batch) {
            if (each == '\n') {
                droppedInProcess.increment();
            }
        }
    }

    /** Returns 0 while the report itself would be dropped. */
    private synchronized long takeDropped() {
        long dropped = waiting.size() < WAITING_BYTES_MAX ? droppedUnreported : 0;
        droppedUnreported -= dropped;
        return dropped;
    }
}
