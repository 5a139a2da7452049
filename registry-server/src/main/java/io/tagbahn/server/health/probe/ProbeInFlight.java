// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health.probe;

import io.netty.channel.Channel;
import io.netty.handler.codec.DecoderException;
import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.model.Instance;
import io.tagbahn.server.health.ProbeResult;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLException;

/** A running probe. The first result wins. */
@SuppressWarnings("FutureReturnValueIgnored") // nothing waits for the channel to close
final class ProbeInFlight {

    final HealthProbe probe;
    final boolean tls;
    final long timeoutMillis;
    final CompletableFuture<ProbeResult> result = new CompletableFuture<>();
    /** A host name or an IP address. */
    final String host;

    private final String authority;
    private volatile boolean connected;

    ProbeInFlight(Instance instance) {
        HealthCheck check = instance.check().orElseThrow();
        this.probe = check.probe();
        this.tls = check.tls();
        this.timeoutMillis = check.timeout().toMillis();
        this.host = instance.host().toString();
        this.authority = (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + instance.checkedPort();
    }

    /** Returns the instance's host and port in the format of a Host header. */
    String authority() {
        return authority;
    }

    void connected() {
        connected = true;
    }

    /** Returns the result of a probe that runs out of time now. An accepted connection proves that the network works. */
    ProbeResult timedOut() {
        return connected
                ? ProbeResult.failed("no response within " + timeoutMillis + " ms")
                : ProbeResult.unreachable("no connection within " + timeoutMillis + " ms");
    }

    void passed() {
        result.complete(ProbeResult.PASSED);
    }

    void failed(String reason) {
        result.complete(ProbeResult.failed(reason));
    }

    /** Fails the probe. An error on an established connection is attributed to the instance. */
    void broken(Throwable error) {
        Throwable cause = error instanceof DecoderException && error.getCause() != null ? error.getCause() : error;
        if (cause instanceof SSLException tlsError) {
            failed(ProbeTls.describe(tlsError));
            return;
        }
        failed(cause instanceof IOException ? "connection lost" : "malformed response");
    }

    /** Handles a failed connection attempt. The result is unknown if the cause may be local. */
    void notConnected(Throwable error) {
        String message = String.valueOf(error.getMessage());
        if (error instanceof NoRouteToHostException) {
            result.complete(ProbeResult.unreachable("no route to host"));
        } else if (message.contains("unreachable")) {
            result.complete(ProbeResult.unreachable("network unreachable"));
        } else if (message.contains("timed out")) {
            result.complete(timedOut());
        } else if (error instanceof ConnectException) {
            failed("connection refused");
        } else if (message.contains("reset")) {
            failed("connection reset");
        } else {
            result.complete(ProbeResult.unknown("cannot connect: " + message));
        }
    }

    /** Closes the channel as soon as the probe has a result. */
    void closeWhenDone(Channel channel) {
        result.whenComplete((found, error) -> channel.close());
    }
}
