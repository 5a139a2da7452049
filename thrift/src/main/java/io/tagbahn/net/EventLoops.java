// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import io.netty.util.concurrent.ThreadAwareExecutor;
import io.tagbahn.concurrent.Progress;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The event-loop threads and the clock that servers and clients share. */
public final class EventLoops implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(EventLoops.class);
    private static final Duration CLOSE_BOUND = Duration.ofSeconds(5);
    private static final int THREADS_MAX = 1024;

    /** Concurrent host name lookups, so that one slow lookup does not block others. */
    private static final int LOOKUP_THREADS_MAX = 4;

    /** Maximum queued lookups. More fail, and are retried with the next connection attempt. */
    private static final int LOOKUPS_WAITING_MAX = 1_000;

    private static final int LOOKUP_IDLE_SECONDS = 10;

    private final MultiThreadIoEventLoopGroup group;
    private final LongSupplier nanoTicker;
    private final Map<ThreadAwareExecutor, LoopTimes> times = new ConcurrentHashMap<>();
    private final Map<EventLoop, HandshakeQueue> handshakes = new ConcurrentHashMap<>();
    private final List<Progress> progress = new CopyOnWriteArrayList<>();
    private final ThreadPoolExecutor lookupThreads;
    private final HostLookup hostLookup;
    private volatile LongConsumer handshakeWaits = nanos -> {};

    private EventLoops(String name, int threads, LongSupplier nanoTicker) {
        this.nanoTicker = nanoTicker;
        IoHandlerFactory nio = NioIoHandler.newFactory();
        this.group = new Group(threads, new DefaultThreadFactory(name, true), loop -> {
            LoopTimes timesOfLoop = new LoopTimes(nanoTicker);
            times.put(loop, timesOfLoop);
            Progress progressOfLoop = Progress.ofExecutor(name + "-" + (progress.size() + 1), loop);
            progress.add(progressOfLoop);
            return new TimedIo(nio.newHandler(loop), timesOfLoop, progressOfLoop);
        });
        this.lookupThreads = new ThreadPoolExecutor(
                LOOKUP_THREADS_MAX,
                LOOKUP_THREADS_MAX,
                LOOKUP_IDLE_SECONDS,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(LOOKUPS_WAITING_MAX),
                new DefaultThreadFactory(name + "-lookup", true));
        lookupThreads.allowCoreThreadTimeOut(true);
        this.hostLookup = new HostLookup(InetAddress::getAllByName, lookupThreads);
    }

    /**
     * Starts the loops.
     *
     * @param name prefix of the daemon threads' names
     * @param threads number of loops, 1 to 1024
     * @param nanoTicker a monotonic clock such as {@code System::nanoTime}
     */
    public static EventLoops start(String name, int threads, LongSupplier nanoTicker) {
        if (threads < 1 || threads > THREADS_MAX) {
            throw new IllegalArgumentException("threads must be between 1 and " + THREADS_MAX + ", got " + threads);
        }
        return new EventLoops(name, threads, nanoTicker);
    }

    /** Returns the underlying Netty group. */
    public EventLoopGroup group() {
        return group;
    }

    /** Returns the timing data of one of these loops. */
    public LoopTimes times(EventLoop loop) {
        return Objects.requireNonNull(times.get(loop));
    }

    /** Returns a handler that makes an accepted connection's TLS handshake wait for its turn. Add it before the TLS handler. */
    public ChannelHandler newHandshakeGate(EventLoop loop, HandshakeQueue.Peer peer) {
        return handshakes
                .computeIfAbsent(
                        loop, same -> new HandshakeQueue(loop, nanoTicker, nanos -> handshakeWaits.accept(nanos)))
                .newGate(peer);
    }

    /** Sets the listener that learns, on an event loop, for how long that loop's oldest TLS handshake has waited for its turn. */
    public void onHandshakeWait(LongConsumer waitedNanos) {
        handshakeWaits = waitedNanos;
    }

    /** Starts measuring how busy these loops are. */
    public LoopLoad load() {
        return new LoopLoad(
                () -> times.values().stream().mapToLong(LoopTimes::awakeNanos).sum() / times.size(), nanoTicker);
    }

    /** Returns the progress of each loop, for a watchdog. */
    public List<Progress> progress() {
        return List.copyOf(progress);
    }

    public HostLookup hostLookup() {
        return hostLookup;
    }

    /** Returns the monotonic clock, in nanoseconds. */
    public LongSupplier nanoTicker() {
        return nanoTicker;
    }

    /** Stops the threads, regardless of running work. Close servers and clients first. */
    @Override
    public void close() {
        hostLookup.close();
        lookupThreads.shutdownNow();
        var ended = group.shutdownGracefully(0, CLOSE_BOUND.toMillis() / 2, TimeUnit.MILLISECONDS);
        try {
            if (!ended.await(CLOSE_BOUND.toMillis(), TimeUnit.MILLISECONDS)) {
                log.warn("event loops did not stop within {}", CLOSE_BOUND);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Loops that poll after at most 1 ms of tasks. Netty's default leaves sockets unread for up to a second while tasks
     * keep arriving.
     */
    private static final class Group extends MultiThreadIoEventLoopGroup {
        private static final long TASKS_MILLIS_MAX = 1;

        Group(int threads, ThreadFactory factory, IoHandlerFactory io) {
            super(threads, factory, io);
            // This links the classes that run a scheduled task. Netty's global executor runs one a second after the
            // loops have ended. A servlet container refuses to load classes by then, and that thread would never exit.
            var _ = schedule(() -> {}, 0, TimeUnit.NANOSECONDS);
        }

        @Override
        protected IoEventLoop newChild(Executor executor, IoHandlerFactory io, Object... unused) {
            return new SingleThreadIoEventLoop(
                    this, executor, io, Integer.MAX_VALUE, RejectedExecutionHandlers.reject(), TASKS_MILLIS_MAX);
        }
    }
}
