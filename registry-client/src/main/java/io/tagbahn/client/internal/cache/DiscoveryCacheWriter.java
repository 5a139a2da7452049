// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.cache;

import io.tagbahn.client.internal.transport.ClientCounters;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.concurrent.Threads;
import io.tagbahn.text.Causes;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Saves the discovery cache to its file every few seconds if it has changed. The writer thread exits when idle. */
public final class DiscoveryCacheWriter {

    private static final Duration EVERY = Duration.ofSeconds(5);
    private static final Logger log = LoggerFactory.getLogger(DiscoveryCacheWriter.class);

    private final DiscoveryCache cache;
    private final DiscoveryCacheFile file;
    private final ClientCounters counters;
    private final Scheduler timer;
    private final ThreadPoolExecutor thread;

    // Accessed by one save at a time.
    private boolean failing;
    private volatile long saved;

    public DiscoveryCacheWriter(
            DiscoveryCache cache,
            DiscoveryCacheFile file,
            ClientCounters counters,
            Scheduler timer,
            String threadName) {
        this.cache = cache;
        this.file = file;
        this.counters = counters;
        this.timer = timer;
        // No queue: a save that would overlap a running one is skipped.
        this.thread =
                new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), Threads.daemon(threadName));
    }

    /** Restores the cache from the file and starts saving periodically. */
    public void start() {
        cache.restore(file.read());
        saved = cache.version();
        scheduleSave();
    }

    private void scheduleSave() {
        try {
            timer.after(EVERY, this::begin);
        } catch (RejectedExecutionException e) {
            log.debug("the client is closed", e);
        }
    }

    private void begin() {
        try {
            thread.execute(this::save);
        } catch (RejectedExecutionException e) {
            log.debug("skipping save: the previous one is still running or the client is closed", e);
        }
        scheduleSave();
    }

    private synchronized void save() {
        long version = cache.version();
        if (version == saved && !file.wasAltered()) {
            return;
        }
        try {
            file.write(cache.good());
            saved = version;
            failing = false;
        } catch (IOException e) {
            counters.cacheWritesFailed.increment();
            if (!failing) {
                failing = true;
                log.warn("cannot write the discovery cache file, will retry: {}", Causes.reason(e));
            }
        }
    }

    /** Saves any unsaved changes. */
    public void close() {
        thread.shutdown();
        save();
    }
}
