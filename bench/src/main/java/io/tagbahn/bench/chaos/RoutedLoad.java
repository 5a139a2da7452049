// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos;

import io.tagbahn.bench.harness.HttpConnection;
import io.tagbahn.concurrent.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.HdrHistogram.Histogram;

/**
 * Sends GET requests to a router from a fixed number of callers until closed, and counts the responses by phase. The
 * JDK's HTTP client would hide failures, because it retries a GET on a broken connection.
 */
final class RoutedLoad implements AutoCloseable {

    /** A correct response is a backend's name, which starts with this. */
    static final String BACKEND_PREFIX = "backend-";

    private static final int CALLERS = 12;
    private static final Duration RECONNECT_PAUSE = Duration.ofMillis(50);

    /** The requests that ended during one phase. */
    record Phase(long requests, long failed, Histogram latencyNanos, Optional<String> firstFailure) {}

    private final int port;
    private final Set<String> reached = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;
    private Histogram latencyNanos = new Histogram(3);
    private long failed;
    private Optional<String> firstFailure = Optional.empty();

    RoutedLoad(int port) {
        this.port = port;
        for (int i = 0; i < CALLERS; i++) {
            Threads.daemon("routed-load-" + i, this::call).start();
        }
    }

    private void call() {
        while (!closed) {
            long startNanos = System.nanoTime();
            try (HttpConnection connection = new HttpConnection(port)) {
                while (!closed) {
                    startNanos = System.nanoTime();
                    reached.add(connection
                            .call(HttpConnection.Request.get("/"))
                            .require(List.of(BACKEND_PREFIX))
                            .body());
                    ended(startNanos, Optional.empty());
                }
            } catch (IOException e) {
                ended(startNanos, Optional.of(String.valueOf(e.getMessage())));
                Waiting.pause(RECONNECT_PAUSE);
            }
        }
    }

    private synchronized void ended(long startNanos, Optional<String> failure) {
        latencyNanos.recordValue(System.nanoTime() - startNanos);
        if (failure.isPresent() && failed++ == 0) {
            firstFailure = failure;
        }
    }

    boolean hasReached(String backend) {
        return reached.contains(backend);
    }

    /** Ends the current phase and returns it. */
    synchronized Phase nextPhase() {
        Phase phase = new Phase(latencyNanos.getTotalCount(), failed, latencyNanos, firstFailure);
        latencyNanos = new Histogram(3);
        failed = 0;
        firstFailure = Optional.empty();
        return phase;
    }

    @Override
    public void close() {
        closed = true;
    }
}
