// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.thrift.caller;

import io.tagbahn.client.calls.CallFailure;
import io.tagbahn.client.calls.CallOutcomeUnknown;
import io.tagbahn.client.calls.CalledHost;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.HostCall;
import io.tagbahn.client.calls.HostRejected;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.semantics.SparqlSelector;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TBinaryProtocol;
import org.apache.thrift.protocol.TProtocol;
import org.apache.thrift.protocol.TProtocolFactory;
import org.apache.thrift.transport.TTransportFactory;
import org.jspecify.annotations.Nullable;

/**
 * Calls a Thrift service on the hosts that a {@link Caller} picks, with the application's generated stub and a pool of connections.
 *
 * <pre>{@code
 * ThriftCaller<Carrier.Client> carriers = ThriftCaller.of(Caller.of(registry, best), Carrier.Client::new);
 *
 * Booking booking = carriers.call(best.with("kg", 5), Idempotency.NOT_IDEMPOTENT, client -> client.book(shipment));
 * }</pre>
 *
 * <p>The function runs on the calling thread, once for each attempt. It may make several requests, which all go to one host, and it must
 * not keep the stub. The call's deadline covers connecting, the TLS handshake and all requests, but not the lookup of a host name.
 * A {@code oneway} method returns once its request is written.
 *
 * <p>A declared exception is the host's answer. It is thrown as itself, is not retried, and counts against no host. The same holds for the
 * function's own exceptions, and for a {@code TApplicationException} about an unknown method, invalid arguments or a missing result.
 * To move the call to another host instead, catch the declared exception of the function's only request and throw {@link HostRejected}.
 *
 * <p>A timeout, a broken connection, an unreadable response and any other {@code TApplicationException} count against the host. Once a
 * request has been sent, only an idempotent call is repeated, and any other fails with {@link CallOutcomeUnknown}. An interrupt
 * abandons the call, and stays set.
 *
 * <p>Each call in flight has a connection of its own. The pool keeps up to 64 idle connections for each host, for 2 s. It closes one earlier
 * if a new connection seems to be waiting for the server's worker. A response has libthrift's limits: 100 MiB, and 16,384,000 bytes
 * in a frame unless the transport factory sets another size.
 *
 * <p>Thread-safe.
 *
 * @param <C> the generated stub, such as {@code Carrier.Client}
 * @since 0.10.0
 */
public final class ThriftCaller<C> implements AutoCloseable {

    /** One attempt of a call. */
    @FunctionalInterface
    public interface Call<C, T extends @Nullable Object> {
        T on(C client) throws TException;
    }

    /** One attempt of a call that also needs the chosen host, or its {@linkplain CalledHost#row row}. */
    @FunctionalInterface
    public interface CallWithHost<C, T extends @Nullable Object> {
        T on(C client, CalledHost host) throws TException;
    }

    /** How the function has ended. Its exception travels as a value, so that no classifier can blame the host for it. */
    private record Outcome<T extends @Nullable Object>(
            T value, @Nullable Exception thrown) {}

    /**
     * A failure before any request, which says nothing about the host. A {@link Caller} treats the supertype as a failure of its own side.
     * It has no cause, because a cause that looks like a failure to connect would count against the host.
     */
    private static final class LocalFailure extends IllegalStateException {
        private final Exception thrown;

        LocalFailure(Exception thrown) {
            super(thrown.toString());
            this.thrown = thrown;
        }
    }

    /** A failure after a request. A {@link Caller} does not look past an I/O error, so no cause can make the call seem unsent. */
    private static final class ExchangeFailure extends IOException {
        ExchangeFailure(String message, Exception cause) {
            super(message, cause);
        }
    }

    private final Caller caller;
    private final ConnectionPool<C> pool;

    private ThriftCaller(Caller caller, Connection.Settings<C> settings) {
        this.caller = Objects.requireNonNull(caller, "caller");
        this.pool = new ConnectionPool<>(settings);
    }

    /**
     * Wraps a caller, for servers with the binary protocol and a plain or buffered transport.
     *
     * @param stub creates the stub of each connection. For a multiplexed server, let it wrap the protocol in a {@code TMultiplexedProtocol}
     */
    public static <C> ThriftCaller<C> of(Caller caller, Function<TProtocol, C> stub) {
        return of(caller, stub, new TTransportFactory(), new TBinaryProtocol.Factory());
    }

    /** Wraps a caller, with the factories that the servers use, such as {@code TFramedTransport.Factory} and {@code TCompactProtocol.Factory}. */
    public static <C> ThriftCaller<C> of(
            Caller caller, Function<TProtocol, C> stub, TTransportFactory transports, TProtocolFactory protocols) {
        return new ThriftCaller<>(caller, new Connection.Settings<>(stub, transports, protocols, null));
    }

    /** Wraps a caller, for servers with TLS. Each server's certificate must have the host name or the IP address that it has registered. */
    public static <C> ThriftCaller<C> of(
            Caller caller,
            Function<TProtocol, C> stub,
            TTransportFactory transports,
            TProtocolFactory protocols,
            SSLContext tls) {
        return new ThriftCaller<>(
                caller, new Connection.Settings<>(stub, transports, protocols, tls.getSocketFactory()));
    }

    /** Returns the wrapped caller, which has the counters and the hosts. */
    public Caller caller() {
        return caller;
    }

    /** See {@link Caller#awaitReady}. */
    public boolean awaitReady(Duration timeout) throws InterruptedException {
        return caller.awaitReady(timeout);
    }

    /**
     * Calls the caller's own target, with the configured timeout.
     *
     * @throws TException the host's answer, such as a declared exception
     * @throws CallFailure if there is no answer; the subtype tells whether a host may have executed the call
     */
    public <T extends @Nullable Object> T call(Idempotency idempotency, Call<C, T> call) throws TException {
        return call(idempotency, withHost(call));
    }

    /** Like {@link #call(Idempotency, Call)}, for a function that also takes the host. */
    public <T extends @Nullable Object> T call(Idempotency idempotency, CallWithHost<C, T> call) throws TException {
        return run(call, attempt -> caller.call(idempotency, attempt));
    }

    /** Like {@link #call(Idempotency, Call)}, with its own timeout. */
    public <T extends @Nullable Object> T call(Duration timeout, Idempotency idempotency, Call<C, T> call)
            throws TException {
        return call(timeout, idempotency, withHost(call));
    }

    /** Like {@link #call(Duration, Idempotency, Call)}, for a function that also takes the host. */
    public <T extends @Nullable Object> T call(Duration timeout, Idempotency idempotency, CallWithHost<C, T> call)
            throws TException {
        return run(call, attempt -> caller.call(timeout, idempotency, attempt));
    }

    /** Like {@link #call(Idempotency, Call)}, for the hosts that a selector chooses. That is typically the caller's own with other values. */
    public <T extends @Nullable Object> T call(SparqlSelector selector, Idempotency idempotency, Call<C, T> call)
            throws TException {
        return call(selector, idempotency, withHost(call));
    }

    /** Like {@link #call(SparqlSelector, Idempotency, Call)}, for a function that also takes the host and its row. */
    public <T extends @Nullable Object> T call(
            SparqlSelector selector, Idempotency idempotency, CallWithHost<C, T> call) throws TException {
        return run(call, attempt -> caller.call(selector, idempotency, attempt));
    }

    /** Like {@link #call(SparqlSelector, Idempotency, Call)}, with its own timeout. */
    public <T extends @Nullable Object> T call(
            SparqlSelector selector, Duration timeout, Idempotency idempotency, Call<C, T> call) throws TException {
        return call(selector, timeout, idempotency, withHost(call));
    }

    /** Like {@link #call(SparqlSelector, Duration, Idempotency, Call)}, for a function that also takes the host and its row. */
    public <T extends @Nullable Object> T call(
            SparqlSelector selector, Duration timeout, Idempotency idempotency, CallWithHost<C, T> call)
            throws TException {
        return run(call, attempt -> caller.call(selector, timeout, idempotency, attempt));
    }

    private <T extends @Nullable Object> CallWithHost<C, T> withHost(Call<C, T> call) {
        Objects.requireNonNull(call, "call");
        return (client, _) -> call.on(client);
    }

    private <T extends @Nullable Object> T run(CallWithHost<C, T> call, Function<HostCall<Outcome<T>>, Outcome<T>> send)
            throws TException {
        Objects.requireNonNull(call, "call");
        Exception thrown;
        try {
            Outcome<T> outcome = send.apply(host -> attempt(host, call));
            thrown = outcome.thrown();
            if (thrown == null) {
                return outcome.value();
            }
        } catch (LocalFailure e) {
            thrown = e.thrown;
        }
        if (thrown instanceof TException answer) {
            throw answer;
        }
        throw (RuntimeException) thrown;
    }

    @SuppressWarnings("NullAway") // an outcome with an exception has no value
    private <T extends @Nullable Object> Outcome<T> attempt(CalledHost host, CallWithHost<C, T> call)
            throws IOException, InterruptedException {
        Connection<C> connection;
        try {
            connection = pool.borrow(host.address(), host.remaining());
        } catch (IOException e) {
            throw notSent("cannot connect to " + host.address() + ": " + e.getMessage(), e);
        } catch (TException | RuntimeException e) {
            throw new LocalFailure(e); // from one of the application's factories
        }
        try {
            return new Outcome<>(call.on(connection.stub(), host), null);
        } catch (TException | RuntimeException e) {
            TrackingProtocol exchange = connection.exchange();
            if (connection.hasFailed() || exchange.isHostFault(e)) {
                if (exchange.requests() == 0) {
                    throw notSent(connection.describe(e), e);
                } else if (Thread.currentThread().isInterrupted()) {
                    throw new InterruptedException("interrupted while waiting for the response");
                }
                throw new ExchangeFailure(connection.describe(e), e);
            } else if (exchange.requests() == 0) {
                throw new LocalFailure(e);
            } else if (e instanceof HostRejected rejected && exchange.wasDeclined()) {
                throw rejected;
            }
            return new Outcome<>(null, e);
        } finally {
            pool.release(connection);
        }
    }

    private static RuntimeException notSent(String message, Exception cause) {
        return Thread.currentThread().isInterrupted()
                ? new LocalFailure(new NotSent("interrupted before the call was sent", cause))
                : new NotSent(message, cause);
    }

    /** Closes the caller and the idle connections. Calls in flight run to completion, and then close theirs. Idempotent. */
    @Override
    public void close() {
        caller.close();
        pool.close();
    }

    @Override
    public String toString() {
        return "Thrift" + caller;
    }
}
