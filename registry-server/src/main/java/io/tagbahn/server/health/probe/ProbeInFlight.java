// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health.probe;

import io.netty.channel.Channel;
import io.netty.handler.codec.DecoderException;
import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.model.Host;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.health.ProbeResult;
import io.tagbahn.server.protocol.ProbeOptions;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/** A running probe. The first result wins. */
@SuppressWarnings("FutureReturnValueIgnored") // nothing waits for the channel to close
final class ProbeInFlight {

    private static final int REDIRECTS_MAX = 10;

    /** {@link URI} finds no host and no port in an authority with an underscore. */
    private static final Pattern AUTHORITY =
            Pattern.compile("(?:[^@]*@)?(?<host>[^:]+|\\[.+])(?::(?<port>\\d{1,5})?)?");

    final HealthProbe probe;
    final ProbeOptions options;
    final boolean tls;
    final long timeoutMillis;
    final CompletableFuture<ProbeResult> result = new CompletableFuture<>();
    /** A host name or an IP address. */
    final String host;

    final int port;

    private final int redirects;
    private volatile boolean connected;
    private volatile boolean awaitsBody;

    ProbeInFlight(Instance instance, Host host, ProbeOptions options) {
        HealthCheck check = instance.check().orElseThrow();
        this.probe = check.probe();
        this.options = options;
        this.tls = check.tls();
        this.timeoutMillis = options.timeout().orElse(check.timeout()).toMillis();
        this.host = host.toString();
        this.port = instance.checkedPort();
        this.redirects = 0;
    }

    private ProbeInFlight(ProbeInFlight previous, HealthProbe.Http probe, boolean tls, int port) {
        this.probe = probe;
        this.options = previous.options;
        this.tls = tls;
        this.timeoutMillis = previous.timeoutMillis;
        this.host = previous.host;
        this.port = port;
        this.redirects = previous.redirects + 1;
    }

    /** Returns the host and port in the format of a Host header. */
    String authority() {
        if (probe instanceof HealthProbe.Http http && !http.host().isEmpty()) {
            return http.host();
        }
        return bracketedHost() + ":" + port;
    }

    private String bracketedHost() {
        return host.indexOf(':') >= 0 ? "[" + host + "]" : host;
    }

    /**
     * Returns the probe that follows a redirect. The two share their result, and so the first one's timeout.
     *
     * @return empty if the location is malformed or on another host, or if there have been too many redirects
     */
    Optional<ProbeInFlight> redirectedTo(String location) {
        HealthProbe.Http http = (HealthProbe.Http) probe;
        ProbeInFlight next;
        try {
            URI current = new URI((tls ? "https://" : "http://") + bracketedHost() + ":" + port + http.path());
            URI target = current.resolve(new URI(location));
            boolean secure = "https".equalsIgnoreCase(target.getScheme());
            Matcher authority = AUTHORITY.matcher(String.valueOf(target.getRawAuthority()));
            if (target.getRawAuthority() == null || !authority.matches()) {
                return Optional.empty();
            }
            String name = authority.group("host");
            boolean isOwn = name.equalsIgnoreCase(bracketedHost())
                    || name.equalsIgnoreCase(http.host().replaceFirst(":\\d*$", ""));
            String portText = authority.group("port");
            int nextPort = portText == null ? (secure ? 443 : 80) : Integer.parseInt(portText);
            if (!isOwn
                    || !(secure || "http".equalsIgnoreCase(target.getScheme()))
                    || nextPort > 65_535
                    || redirects == REDIRECTS_MAX) {
                return Optional.empty();
            }
            // A server that knows itself by the Host header names that host, whichever port it was reached on.
            boolean samePlace = secure == tls && http.host().equalsIgnoreCase(target.getRawAuthority());
            String path = (target.getRawPath().isEmpty() ? "/" : target.getRawPath())
                    + (target.getRawQuery() == null ? "" : "?" + target.getRawQuery());
            next = new ProbeInFlight(
                    this, new HealthProbe.Http(path, http.host()), secure, samePlace ? port : nextPort);
        } catch (URISyntaxException | InvalidArgument e) {
            return Optional.empty();
        }
        next.result.thenAccept(result::complete);
        result.thenAccept(next.result::complete);
        return Optional.of(next);
    }

    void connected() {
        connected = true;
    }

    /** Notes that the head of a successful response has arrived. */
    void awaitBody() {
        awaitsBody = true;
    }

    boolean awaitsBody() {
        return awaitsBody;
    }

    /** Returns the result of a probe that runs out of time now. An accepted connection proves that the network works. */
    ProbeResult timedOut() {
        if (awaitsBody) {
            return ProbeResult.failed("the response did not end within " + timeoutMillis + " ms");
        }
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

    /** Closes the channel as soon as the probe has a result. */
    void closeWhenDone(Channel channel) {
        result.whenComplete((found, error) -> channel.close());
    }
}
