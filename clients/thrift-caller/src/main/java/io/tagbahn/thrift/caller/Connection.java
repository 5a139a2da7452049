// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.thrift.caller;

import io.tagbahn.model.HostPort;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLSocketFactory;
import org.apache.thrift.protocol.TProtocol;
import org.apache.thrift.protocol.TProtocolFactory;
import org.apache.thrift.transport.TTransportException;
import org.apache.thrift.transport.TTransportFactory;
import org.jspecify.annotations.Nullable;

/** A socket with its stub. One call uses it at a time, and the pool's lock guards the fields that the pool writes. */
final class Connection<C> {

    record Settings<C>(
            Function<TProtocol, C> stub,
            TTransportFactory transports,
            TProtocolFactory protocols,
            @Nullable SSLSocketFactory tls) {
        Settings {
            Objects.requireNonNull(stub, "stub");
            Objects.requireNonNull(transports, "transports");
            Objects.requireNonNull(protocols, "protocols");
        }
    }

    final HostPort address;
    final SocketTransport socket;
    /** The call's deadline, or the end of the idle time. */
    long expiresNanos;

    long borrowedNanos;
    /** When a new connection began to wait, or when the pool last freed a worker for it. */
    long waitingSinceNanos;

    boolean isNew = true;

    private final Settings<C> settings;
    private final TrackingProtocol exchange;
    private final C stub;

    /** Creates the socket, but does not connect it. */
    Connection(HostPort address, Settings<C> settings) throws IOException, TTransportException {
        this.address = address;
        this.settings = settings;
        socket = new SocketTransport();
        try {
            exchange = new TrackingProtocol(
                    settings.protocols().getProtocol(settings.transports().getTransport(socket)), socket);
            stub = settings.stub().apply(exchange);
        } catch (TTransportException | RuntimeException | Error e) {
            socket.close();
            throw e;
        }
    }

    /** A request needs another round trip, so a host that takes over half of the time to accept could not respond in time. */
    void connect() throws IOException {
        long halfMillis = TimeUnit.NANOSECONDS.toMillis(expiresNanos - borrowedNanos) / 2;
        try {
            socket.connect(address, Math.clamp(halfMillis, 1, Integer.MAX_VALUE), settings.tls());
        } catch (IOException e) {
            throw isLate() ? new SocketTimeoutException("no handshake within the call's timeout") : e;
        }
    }

    C stub() {
        return stub;
    }

    TrackingProtocol exchange() {
        return exchange;
    }

    boolean hasFailed() {
        return socket.hasFailed();
    }

    /** Explains a failure of the host. */
    String describe(Exception cause) {
        String reason = isLate()
                ? "no response within " + TimeUnit.NANOSECONDS.toMillis(expiresNanos - borrowedNanos) + " ms"
                : Objects.requireNonNullElseGet(cause.getMessage(), cause::toString);
        return isNew && hasFailed()
                ? reason
                        + " (if every call fails, check that the server has a free worker, and the same transport, protocol and TLS setting)"
                : reason;
    }

    private boolean isLate() {
        return System.nanoTime() - expiresNanos >= 0;
    }
}
