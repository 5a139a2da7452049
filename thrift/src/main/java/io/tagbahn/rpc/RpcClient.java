// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.tagbahn.model.Backoff;
import io.tagbahn.model.ErrorCause;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Signal;
import io.tagbahn.model.Unreachable;
import io.tagbahn.net.Addresses;
import io.tagbahn.net.EventLoops;
import io.tagbahn.net.TlsProvider;
import io.tagbahn.rpc.PendingCall.Turn;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.apache.thrift.TBase;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Thrift client for one address that multiplexes calls over its connections. Thread-safe.
 *
 * <p>It connects on demand, and reconnects with exponential backoff and jitter. It tries every address of a host name. It
 * never sends a call twice.
 */
public final class RpcClient implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(RpcClient.class);
    private static final Duration CLOSE_BOUND = Duration.ofSeconds(2);
    private static final Duration DEADLINE_MAX = Duration.ofDays(1);

    final LongAdder lateReplies = new LongAdder();
    final AtomicInteger connectionsOpen = new AtomicInteger();

    final AtomicLong connectionsLost = new AtomicLong();

    volatile Duration handshakeWait;
    volatile int addressesSkipped;
    volatile Runnable lossListener = () -> {};
    volatile Supplier<Optional<RegistryException>> plaintextRefusal = Optional::empty;
    volatile Optional<ResponseGuard> responseGuard = Optional.empty();
    private volatile Supplier<Duration> toleratedSilence = () -> Duration.ZERO;

    private final InetSocketAddress address;
    private final RpcClientConfig config;
    private final Optional<TlsProvider> tls;
    private final LongSupplier nanoTicker;
    private final RandomGenerator random;
    private final ClientConnection[] connections;
    private final AtomicInteger turn = new AtomicInteger();
    private final AtomicInteger pending = new AtomicInteger();
    private final Runnable ended = pending::decrementAndGet;
    private volatile boolean closed;

    private RpcClient(
            EventLoops loops,
            InetSocketAddress address,
            RpcClientConfig config,
            Optional<TlsProvider> tls,
            RandomGenerator random) {
        this.address = address;
        this.tls = tls;
        this.config = config;
        this.random = random;
        handshakeWait = config.connectTimeout();
        nanoTicker = loops.nanoTicker();
        connections = new ClientConnection[config.connections()];
        for (int i = 0; i < connections.length; i++) {
            connections[i] =
                    new ClientConnection(this, Deadlines.of(loops.group().next(), nanoTicker), loops.hostLookup());
        }
    }

    /**
     * Creates a client that connects on its first call.
     *
     * @param address a resolved address, or a host name that is resolved for each connection
     * @param random the source of reconnect jitter; used under a lock
     */
    public static RpcClient create(
            EventLoops loops, InetSocketAddress address, RpcClientConfig config, RandomGenerator random) {
        return new RpcClient(loops, address, config, Optional.empty(), random);
    }

    /** Creates a client that uses TLS if {@code tls} is present. */
    public static RpcClient create(
            EventLoops loops,
            InetSocketAddress address,
            RpcClientConfig config,
            Optional<TlsProvider> tls,
            RandomGenerator random) {
        return new RpcClient(loops, address, config, tls, random);
    }

    public InetSocketAddress address() {
        return address;
    }

    /** Sets a task that runs on the event loop when a connection is lost, before its calls fail. Closing is not a loss. */
    public void onConnectionLost(Runnable listener) {
        lossListener = listener;
    }

    /**
     * Sets a check that runs on the event loop before calls are written to an unencrypted connection whose peer is not a loopback
     * address. If it returns an error, the calls fail with it and are not sent.
     */
    public void guardPlaintext(Supplier<Optional<RegistryException>> refusal) {
        plaintextRefusal = refusal;
    }

    /** Sets a check of each large response. A refusal leaves the connection open. */
    public void guardResponses(ResponseGuard guard) {
        responseGuard = Optional.of(guard);
    }

    /** Lets a connection on which calls time out stay silent for longer than the connect timeout, as for a busy server. */
    public void tolerateSilence(Supplier<Duration> silence) {
        toleratedSilence = silence;
    }

    /** Replaces the connect timeout as the time that calls wait for the TLS handshake at the server's last address. */
    public void awaitHandshakesFor(Duration time) {
        handshakeWait = time;
    }

    /** Moves this many IP addresses of the host name to the end of their list, so that clients can reach different servers. */
    public void skipAddresses(int count) {
        addressesSkipped = count;
    }

    long silenceNanosMax() {
        return Math.max(
                config.connectTimeout().toNanos(), toleratedSilence.get().toNanos());
    }

    /** Returns the address for messages. */
    String target() {
        return Addresses.format(address);
    }

    /** Returns the number of unfinished calls. */
    public int callsPending() {
        return pending.get();
    }

    /** Returns the number of open connections. */
    public int connectionsOpen() {
        return connectionsOpen.get();
    }

    /** Returns the number of responses that were dropped because their call had already ended. */
    public long lateReplies() {
        return lateReplies.sum();
    }

    /**
     * Starts a call.
     *
     * <p>The stage completes with the result struct, which may contain a declared exception. It fails with
     * {@link Unreachable} if the call was not sent, with {@link io.tagbahn.model.OutcomeUnknown} if it was sent but
     * timed out or lost its connection, with {@link Overloaded} if too many calls are pending, and with
     * {@link io.tagbahn.model.RegistryFault} if the response is an application exception or cannot be decoded. If a
     * call times out after it had to wait its turn, the cause of its {@code OutcomeUnknown} is {@code Overloaded}.
     *
     * <p>The stage completes on an event loop, so continuations must not block. Cancelling the future discards the
     * response.
     *
     * @param arguments the arguments struct, which must not be modified afterwards
     * @param deadline how long to wait, at most one day; if it is zero or negative, the call is not sent
     */
    public <A extends TBase<?, ?>, R extends TBase<?, ?>> CompletionStage<R> call(
            String method, A arguments, Supplier<R> newResult, Duration deadline) {
        if (closed) {
            return CompletableFuture.failedFuture(new Unreachable("client of " + address + " is closed"));
        }
        if (deadline.compareTo(DEADLINE_MAX) > 0) {
            throw new IllegalArgumentException("deadline must be at most " + DEADLINE_MAX + ", got " + deadline);
        }
        if (deadline.isNegative() || deadline.isZero()) {
            return CompletableFuture.failedFuture(new Unreachable("no time left for " + method));
        }
        int pendingNow = pending.incrementAndGet();
        boolean crowded = pendingNow > Math.min(config.callsInFlightMax(), config.callsPendingMax());
        boolean urgent = crowded && config.urgentMethods().contains(method);
        if (pendingNow > config.callsPendingMax() && !urgent) {
            pending.decrementAndGet();
            return CompletableFuture.failedFuture(tooManyCalls(config.callsPendingMax()));
        }
        int index = connections.length == 1 ? 0 : Math.floorMod(turn.getAndIncrement(), connections.length);
        ClientConnection connection = connections[index];
        long nowNanos = nanoTicker.getAsLong();
        PendingCall<R> call = new PendingCall<>(
                method, arguments, newResult, nowNanos + deadline.toNanos(), connection.expiry, ended);
        call.turn = urgent ? Turn.FIRST : crowded ? Turn.DELAYED : Turn.IN_ORDER;
        connection.submit(call);
        return call;
    }

    /**
     * Identifies the open connection, or the next one if none is open.
     *
     * @throws IllegalStateException if the client has several connections
     */
    public long connectionId() {
        if (connections.length != 1) {
            throw new IllegalStateException("the client has " + connections.length + " connections");
        }
        return connectionsLost.get();
    }

    Overloaded tooManyCalls(int limit) {
        return new Overloaded(limit + " calls to " + target() + " are pending", Signal.TRY_ELSEWHERE, Optional.empty());
    }

    RpcClientConfig config() {
        return config;
    }

    Optional<TlsProvider> tls() {
        return tls;
    }

    LongSupplier nanoTicker() {
        return nanoTicker;
    }

    Duration reconnectDelay(int earlierDelays) {
        Backoff backoff = new Backoff(config.reconnectDelayMin(), config.reconnectDelayMax());
        synchronized (random) {
            return backoff.pause(earlierDelays, random);
        }
    }

    /** Like {@link #close}, but never waits. */
    public void closeLater() {
        closed = true;
        for (ClientConnection connection : connections) {
            connection.close(() -> {});
        }
    }

    /** Fails all pending calls and closes the connections. Waits for that unless called on an event loop. */
    @Override
    public void close() {
        closed = true;
        CountDownLatch done = new CountDownLatch(connections.length);
        boolean onLoop = false;
        for (ClientConnection connection : connections) {
            onLoop |= connection.onLoop();
            connection.close(done::countDown);
        }
        if (onLoop) {
            return;
        }
        try {
            if (!done.await(CLOSE_BOUND.toMillis(), TimeUnit.MILLISECONDS)) {
                log.warn("client of {} did not close within {}", target(), CLOSE_BOUND);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns true if a call failed because the client or the server refused the other's certificate or TLS settings. */
    public static boolean isTlsRejection(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof RegistryException error && error.isDueTo(ErrorCause.TLS_REJECTED));
    }

    /** Returns true if an attempt to connect has failed because the connection or its handshake took too long. */
    public static boolean isTimeout(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof ConnectTimeoutException
                        || cause instanceof SslHandshakeTimeoutException
                        || cause instanceof TimeoutException);
    }

    /** Returns true if a call failed because the server answered a TLS handshake in plaintext. */
    public static boolean isPlaintextAnswer(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(NotSslRecordException.class::isInstance);
    }
}
