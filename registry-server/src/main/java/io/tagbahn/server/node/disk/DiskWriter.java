// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import io.tagbahn.concurrent.ThreadScheduler;
import io.tagbahn.model.Backoff;
import io.tagbahn.net.RateLimitedLog;
import io.tagbahn.text.Causes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the writes to the data directory on the caller's thread. Counts and logs those that fail, and retries them with
 * backoff. Only the latest write of a file is retried. Slow writes are logged too.
 * Thread-safe; writes of one {@link Content} never overlap.
 */
public final class DiskWriter implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(DiskWriter.class);

    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(5));

    private static final Duration SLOW_WRITE = Duration.ofSeconds(2);
    private static final Duration SLOW_WRITE_LOG_INTERVAL = Duration.ofMinutes(1);

    /** What a file holds. The names are metric labels. */
    public enum Content {
        ONTOLOGIES,
        TOKENS,
        OVERRIDES,
        AUDIT,
        MEMBERS,
        REGISTRATIONS,
        CHECKPOINT,
        TABLES,
        CALLERS,
        MANIFEST
    }

    /** Writes a file. May run more than once. */
    @FunctionalInterface
    interface Write {
        void run() throws IOException;
    }

    private static final class Backlog {
        final Map<Path, Write> unsaved = new ConcurrentHashMap<>();
        final LongAdder failures = new LongAdder();
        boolean retrying;
    }

    private final Map<Content, Backlog> backlogs =
            Stream.of(Content.values()).collect(Collectors.toMap(Function.identity(), content -> new Backlog()));
    private final ThreadScheduler timer = new ThreadScheduler("disk-retry", ThreadScheduler.OnClose.REJECT);

    private final LongSupplier ticker;
    private final RateLimitedLog slowWrites;

    public DiskWriter() {
        this(System::nanoTime);
    }

    DiskWriter(LongSupplier ticker) {
        this.ticker = ticker;
        this.slowWrites = new RateLimitedLog(log, SLOW_WRITE_LOG_INTERVAL, ticker);
    }

    private Backlog backlog(Content content) {
        return Objects.requireNonNull(backlogs.get(content));
    }

    /** Writes a file once, for a change that is abandoned if it cannot be saved. */
    void writeOrThrow(Content content, Path file, Write write) throws IOException {
        Backlog backlog = backlog(content);
        synchronized (backlog) {
            long startNanos = ticker.getAsLong();
            try {
                write.run();
            } catch (IOException e) {
                backlog.failures.increment();
                if (!backlog.unsaved.containsKey(file)) {
                    log.error("cannot write {}: {}", file, Causes.reason(e));
                }
                throw new IOException(Causes.reason(e), e);
            }
            Duration elapsed = Duration.ofNanos(ticker.getAsLong() - startNanos);
            if (elapsed.compareTo(SLOW_WRITE) >= 0) {
                slowWrites.warn("writing " + file + " took " + elapsed.toMillis()
                        + " ms; durable changes wait for the disk and may time out, so check its latency");
            }
            if (backlog.unsaved.remove(file) != null) {
                log.info("saved {} after earlier failures", file);
            }
        }
    }

    /** Writes a file, or else retries in the background. Returns true if it is saved now. */
    boolean writeOrRetry(Content content, Path file, Write write) {
        Backlog backlog = backlog(content);
        synchronized (backlog) {
            try {
                writeOrThrow(content, file, write);
                return true;
            } catch (IOException e) {
                backlog.unsaved.put(file, write);
                if (!backlog.retrying) {
                    backlog.retrying = true;
                    scheduleRetry(content, 0);
                }
                return false;
            }
        }
    }

    /** Like {@link #writeOrRetry}, but does nothing while an earlier write of the file is being retried. */
    void writeUnlessRetrying(Content content, Path file, Write write) {
        Backlog backlog = backlog(content);
        synchronized (backlog) {
            if (!backlog.unsaved.containsKey(file)) {
                writeOrRetry(content, file, write);
            }
        }
    }

    private void scheduleRetry(Content content, int retries) {
        try {
            timer.after(BACKOFF.bound(retries), () -> retryWithBackoff(content, retries));
        } catch (RejectedExecutionException e) {
            log.debug("not retrying, because the node is stopping", e);
        }
    }

    private void retryWithBackoff(Content content, int retries) {
        Backlog backlog = backlog(content);
        synchronized (backlog) {
            retry(content);
            backlog.retrying = !backlog.unsaved.isEmpty();
            if (backlog.retrying) {
                scheduleRetry(content, retries + 1);
            }
        }
    }

    private void retry(Content content) {
        Backlog backlog = backlog(content);
        synchronized (backlog) {
            Map.copyOf(backlog.unsaved).forEach((file, write) -> writeOrRetry(content, file, write));
        }
    }

    /** Returns the number of failed writes, including retries. */
    public long failures(Content content) {
        return backlog(content).failures.sum();
    }

    /** Returns the number of files whose latest content is only in memory. */
    public int unsaved(Content content) {
        return backlog(content).unsaved.size();
    }

    /** Tries the unsaved files once more. */
    @Override
    public void close() {
        timer.close();
        for (Content content : Content.values()) {
            retry(content);
            backlog(content).unsaved.keySet().forEach(file -> log.error("the latest changes to {} are lost", file));
        }
    }
}
