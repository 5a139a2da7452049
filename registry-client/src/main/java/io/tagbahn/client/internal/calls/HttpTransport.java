// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.CallRejected;
import io.tagbahn.concurrent.Threads;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The HTTP client of an {@code HttpCaller}, and the time that its connections get. Thread-safe. */
public final class HttpTransport {

    private static final Duration CONNECT_MIN = Duration.ofMillis(500);
    private static final Duration CONNECT_MAX = Duration.ofSeconds(5);

    /** Allows for a lost SYN, which takes a second. */
    private static final Duration LAST_CONNECT_MIN = Duration.ofSeconds(3);

    /** Further exchanges get virtual threads. The first ones do not, so that they go on while the application occupies every carrier. */
    private static final int EXCHANGE_WORKERS_MAX = 256;

    private final Optional<Duration> clientsConnectTimeout;
    private final boolean ownsClient;

    /** Runs exchanges, and the tasks of a client that ends with the caller. */
    private final ThreadPoolExecutor workers = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, 1, TimeUnit.MINUTES, new SynchronousQueue<>(), Threads.daemon("tagbahn-caller-http"));

    private final AtomicInteger exchanges = new AtomicInteger();

    /** Null once closed. */
    private volatile @Nullable HttpClient client;

    private HttpTransport(Function<Executor, HttpClient> factory, boolean ownsClient) {
        HttpClient created = factory.apply(workers);
        this.client = created;
        this.clientsConnectTimeout = created.connectTimeout();
        this.ownsClient = ownsClient;
    }

    /** The client uses no proxy, because the JVM's exceptions name services, and not the addresses that replace them. */
    public static HttpTransport create(HttpClient.Builder builder) {
        builder.version(HttpClient.Version.HTTP_1_1).proxy(HttpClient.Builder.NO_PROXY);
        return new HttpTransport(workers -> builder.executor(workers).build(), /* ownsClient= */ true);
    }

    public static HttpTransport supplied(HttpClient client) {
        return new HttpTransport(workers -> client, /* ownsClient= */ false);
    }

    /** Runs a blocking exchange on another thread, and keeps the client open for it. */
    void runExchange(HttpClient open, Runnable exchange) {
        Executor thread = exchanges.incrementAndGet() <= EXCHANGE_WORKERS_MAX ? workers : Thread::startVirtualThread;
        thread.execute(() -> {
            exchange.run();
            exchanges.decrementAndGet();
            shutDownIfUnused(open);
        });
    }

    private void shutDownIfUnused(@Nullable HttpClient open) {
        if (ownsClient && open != null && client == null && exchanges.get() == 0) {
            open.shutdown();
        }
    }

    /** Returns whether an object is a part of the JDK's HTTP client, whose behaviour is known. */
    static boolean isOfJdk(Object part) {
        return part.getClass().getModule().equals(HttpClient.class.getModule());
    }

    HttpClient get() {
        HttpClient open = client;
        if (open == null) {
            throw new CallRejected(CallRejected.Reason.CLOSED, "the caller is closed");
        }
        return open;
    }

    /**
     * Returns how long an attempt waits for a connection and its TLS handshake. Even the last host does not get all of a long timeout, because
     * a successor may have registered meanwhile.
     *
     * @param hasAlternative whether another host could take the call afterwards
     */
    Duration connectTimeout(Duration remaining, boolean hasAlternative) {
        if (clientsConnectTimeout.filter(own -> own.compareTo(remaining) < 0).isPresent()) {
            return remaining; // the application's choice applies
        }
        long halfNanos = remaining.toNanos() / 2;
        long shareNanos = Math.max(CONNECT_MIN.toNanos(), Math.min(CONNECT_MAX.toNanos(), halfNanos / 2));
        return Duration.ofNanos(
                hasAlternative ? Math.min(halfNanos, shareNanos) : Math.max(halfNanos, LAST_CONNECT_MIN.toNanos()));
    }

    /** Lets the requests in flight finish. Idempotent. */
    public void close() {
        HttpClient open = client;
        client = null;
        workers.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
        shutDownIfUnused(open);
    }
}
