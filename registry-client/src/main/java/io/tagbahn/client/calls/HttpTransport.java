// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.concurrent.Threads;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The HTTP client of an {@link HttpCaller}, and the time that its connections get. Thread-safe. */
final class HttpTransport {

    private static final Duration CONNECT_MIN = Duration.ofMillis(500);
    private static final Duration CONNECT_MAX = Duration.ofSeconds(5);

    /** Allows for a lost SYN, which takes a second. */
    private static final Duration LAST_CONNECT_MIN = Duration.ofSeconds(3);

    private static final Logger log = LoggerFactory.getLogger(HttpTransport.class);

    private final Optional<Duration> clientsConnectTimeout;

    /** The threads of a client that ends with the caller. */
    private final Optional<ThreadPoolExecutor> workers;

    /** Null once closed, because only the garbage collector can end a client before Java 21. */
    private volatile @Nullable HttpClient client;

    private HttpTransport(HttpClient client, Optional<ThreadPoolExecutor> workers) {
        this.client = client;
        this.clientsConnectTimeout = client.connectTimeout();
        this.workers = workers;
    }

    /** The client uses no proxy, because the JVM's exceptions name services, and not the addresses that replace them. */
    static HttpTransport create(HttpClient.Builder builder) {
        ThreadPoolExecutor workers = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                1,
                TimeUnit.MINUTES,
                new SynchronousQueue<>(),
                Threads.daemon("tagbahn-caller-http"));
        builder.version(HttpClient.Version.HTTP_1_1)
                .proxy(HttpClient.Builder.NO_PROXY)
                .executor(workers);
        return new HttpTransport(builder.build(), Optional.of(workers));
    }

    static HttpTransport supplied(HttpClient client) {
        return new HttpTransport(client, Optional.empty());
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
    void close() {
        HttpClient open = client;
        client = null;
        workers.ifPresent(pool -> pool.setKeepAliveTime(1, TimeUnit.MILLISECONDS));
        if (open != null && workers.isPresent() && Runtime.version().feature() >= 21) {
            try {
                HttpClient.class.getMethod("shutdown").invoke(open);
            } catch (ReflectiveOperationException e) {
                log.debug("cannot shut down an HTTP client", e);
            }
        }
    }
}
