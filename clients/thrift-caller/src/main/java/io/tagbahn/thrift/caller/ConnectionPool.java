// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.thrift.caller;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.model.HostPort;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.thrift.transport.TTransportException;
import org.jspecify.annotations.Nullable;

/**
 * The connections to all hosts. One thread closes each connection when its call's deadline or its idle time has passed, which also ends
 * a blocked write or a trickling response. That thread runs only while there are connections. Thread-safe.
 *
 * <p>Most Thrift servers give a worker to each connection, and leave further connections waiting. So if a new connection has waited for much
 * longer than the host usually takes, the pool closes an idle one to free a worker.
 */
final class ConnectionPool<C> {

    static final int IDLE_PER_HOST_MAX = 64;

    /** Short, because an idle connection may hold a worker that another process needs. It also ends the connections to departed hosts. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A new connection is overdue after this time plus twice the host's usual time. */
    private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Connection.Settings<C> settings;

    @GuardedBy("this")
    private final Map<HostPort, Host<C>> hosts = new HashMap<>();

    @GuardedBy("this")
    private @Nullable Thread reaper;

    @GuardedBy("this")
    private long nextSweepNanos;

    @GuardedBy("this")
    private boolean isClosed;

    ConnectionPool(Connection.Settings<C> settings) {
        this.settings = settings;
    }

    /** Returns an open connection, which closes after the timeout unless it has been released. */
    Connection<C> borrow(HostPort address, Duration timeout) throws IOException, TTransportException {
        long nowNanos = System.nanoTime();
        long deadlineNanos = nowNanos + timeout.toNanos();
        Connection<C> connection = takeIdle(address, nowNanos, deadlineNanos);
        while (connection != null && !connection.socket.isQuiet()) {
            discard(connection);
            connection = takeIdle(address, nowNanos, deadlineNanos);
        }
        if (connection == null) {
            connection = new Connection<>(address, settings);
            add(connection, nowNanos, deadlineNanos);
            try {
                connection.connect();
            } catch (IOException | RuntimeException | Error e) {
                discard(connection);
                throw e;
            }
        }
        connection.exchange().beginAttempt();
        return connection;
    }

    private synchronized @Nullable Connection<C> takeIdle(HostPort address, long nowNanos, long deadlineNanos) {
        Host<C> host = hosts.get(address);
        Connection<C> connection = host == null ? null : host.idle.pollLast();
        if (connection != null) {
            connection.borrowedNanos = nowNanos;
            expireAt(connection, deadlineNanos);
        }
        return connection;
    }

    private synchronized void add(Connection<C> connection, long nowNanos, long deadlineNanos) {
        Host<C> host = hosts.computeIfAbsent(connection.address, _ -> new Host<>(nowNanos));
        host.all.add(connection);
        host.waiting.addLast(connection);
        connection.borrowedNanos = nowNanos;
        connection.waitingSinceNanos = nowNanos;
        expireAt(connection, deadlineNanos);
    }

    synchronized void release(Connection<C> connection) {
        Host<C> host = hosts.get(connection.address);
        boolean isReusable = connection.exchange().endAttempt() && connection.socket.isOpen();
        if (!isReusable || isClosed || host == null || host.idle.size() == IDLE_PER_HOST_MAX) {
            discard(connection);
            return;
        }
        long nowNanos = System.nanoTime();
        if (!connection.isNew || host.freedNanos - connection.borrowedNanos <= 0) {
            host.usualNanos = nowNanos - connection.borrowedNanos; // it has not waited for a worker
        }
        if (connection.isNew) {
            connection.isNew = false;
            host.waiting.remove(connection);
        }
        host.idle.addLast(connection);
        expireAt(connection, nowNanos + IDLE_NANOS);
        freeWorkers(host, nowNanos);
    }

    private synchronized void discard(Connection<C> connection) {
        connection.socket.close();
        Host<C> host = hosts.get(connection.address);
        if (host != null) {
            host.idle.remove(connection);
            host.waiting.remove(connection);
            if (host.all.remove(connection) && host.all.isEmpty()) {
                hosts.remove(connection.address);
            }
        }
        if (isClosed) {
            LockSupport.unpark(reaper);
        }
    }

    /** Closes the idle connections now, and the others when they are released. */
    synchronized void close() {
        isClosed = true;
        hosts.values().stream().flatMap(host -> host.idle.stream()).toList().forEach(this::discard);
        LockSupport.unpark(reaper);
    }

    /** Closes one idle connection for each overdue one. */
    @GuardedBy("this")
    private void freeWorkers(Host<C> host, long nowNanos) {
        while (!host.idle.isEmpty() && !host.waiting.isEmpty()) {
            Connection<C> longest = host.waiting.getFirst();
            long overdueNanos = longest.waitingSinceNanos + PATIENCE_NANOS + 2 * host.usualNanos;
            if (overdueNanos - nowNanos > 0) {
                sweepBy(overdueNanos);
                return;
            }
            // The server may give the worker to another connection, so this one stays in the queue.
            longest.waitingSinceNanos = nowNanos;
            host.waiting.addLast(host.waiting.removeFirst());
            host.freedNanos = nowNanos;
            discard(host.idle.getFirst());
        }
    }

    @GuardedBy("this")
    private void expireAt(Connection<C> connection, long nanos) {
        connection.expiresNanos = nanos;
        sweepBy(nanos);
    }

    @GuardedBy("this")
    private void sweepBy(long nanos) {
        if (reaper == null) {
            nextSweepNanos = nanos;
            // A platform thread, because deadlines must also hold while the carriers of virtual threads are busy.
            reaper = Thread.ofPlatform()
                    .name("tagbahn-thrift-reaper")
                    .daemon()
                    .inheritInheritableThreadLocals(false)
                    .start(this::reap);
        } else if (nanos - nextSweepNanos < 0) {
            nextSweepNanos = nanos;
            if (!Thread.currentThread().equals(reaper)) {
                LockSupport.unpark(reaper);
            }
        }
    }

    private void reap() {
        for (long pauseNanos = sweep(); pauseNanos >= 0; pauseNanos = sweep()) {
            LockSupport.parkNanos(pauseNanos);
            var _ = Thread.interrupted(); // otherwise a stray interrupt would make this loop spin
        }
    }

    /** Returns the time until the next sweep, or -1 if no connection is left. */
    private synchronized long sweep() {
        long nowNanos = System.nanoTime();
        nextSweepNanos = nowNanos + IDLE_NANOS;
        for (Host<C> host : List.copyOf(hosts.values())) {
            for (Connection<C> connection : List.copyOf(host.all)) {
                if (connection.expiresNanos - nowNanos <= 0) {
                    discard(connection);
                } else {
                    sweepBy(connection.expiresNanos);
                }
            }
            freeWorkers(host, nowNanos);
        }
        if (hosts.isEmpty()) {
            reaper = null;
            return -1;
        }
        return nextSweepNanos - nowNanos;
    }

    private static final class Host<C> {
        final List<Connection<C>> all = new ArrayList<>();
        /** The most recently used is last and is taken first, so that surplus connections expire. */
        final Deque<Connection<C>> idle = new ArrayDeque<>();
        /** The connections in their first call, the longest waiting first. */
        final Deque<Connection<C>> waiting = new ArrayDeque<>();

        long usualNanos;
        /** When a connection was last closed to free a worker. */
        long freedNanos;

        Host(long nowNanos) {
            freedNanos = nowNanos;
        }
    }
}
