// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health.probe;

import io.netty.channel.Channel;
import io.netty.handler.codec.DecoderException;
import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.model.Instance;
import io.tagbahn.server.health.ProbeResult;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLException;

/** A check under way, of which the first thing found counts. */
@SuppressWarnings("FutureReturnValueIgnored") // nobody waits for the end of a connection
final class ProbeInFlight {

    final HealthProbe probe;
    final boolean tls;
    final long timeoutMillis;
    final CompletableFuture<ProbeResult> finding = new CompletableFuture<>();
    /** A name or an address. */
    final String host;

    private final String authority;

    ProbeInFlight(Instance instance) {
        HealthCheck check = instance.check().orElseThrow();
        this.probe = check.probe();
        this.tls = check.tls();
        this.timeoutMillis = check.timeout().toMillis();
        this.host = instance.host().toString();
        this.authority = (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + instance.checkedPort();
    }

    /** The instance's own address, as a Host header has it. */
    String authority() {
        return authority;
    }

    void passed() {
        finding.complete(ProbeResult.PASSED);
    }

    void failed(String reason) {
        finding.complete(ProbeResult.failed(reason));
    }

    /** What breaks a connection that stood is the instance's affair. */
    void broken(Throwable error) {
        Throwable cause = error instanceof DecoderException && error.getCause() != null ? error.getCause() : error;
        if (cause instanceof SSLException) {
            failed("no TLS");
            return;
        }
        failed(cause instanceof IOException ? "the connection broke" : "the answer can't be read");
    }

    /** Some connections can't be made for reasons that lie here. */
    void notConnected(Throwable error) {
        if (error instanceof NoRouteToHostException) {
            failed("no route to the host");
        } else if (error instanceof ConnectException && !(error instanceof BindException)) {
            failed("the connection is refused");
        } else if (error instanceof SocketException
                && String.valueOf(error.getMessage()).contains("unreachable")) {
            failed("the network is unreachable");
        } else {
            finding.complete(ProbeResult.unknown(
                    "no connection could be made: " + error.getClass().getSimpleName()));
        }
    }

    /** Ends the connection as soon as something is found. */
    void closes(Channel channel) {
        finding.whenComplete((found, error) -> channel.close());
    }
}
