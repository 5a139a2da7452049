// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.concurrent.Threads;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.net.ThrowawayTls;
import io.tagbahn.text.Causes;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the code of a request before any deadline runs. A new JVM needs about a second of CPU time for its first request over TLS, which would
 * otherwise count against a host. The JDK's client needs a real socket, so the requests go to a temporary one on the loopback interface.
 */
public final class HttpWarmUp {

    private static final Logger log = LoggerFactory.getLogger(HttpWarmUp.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int CONNECT_MILLIS_MAX = 500;
    private static final String NAME = "tagbahn-warm-up";

    /** No header has this character, so it marks the end of a request. */
    private static final char BODY = '$';

    private static final byte[] RESPONSE =
            "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok".getBytes(StandardCharsets.US_ASCII);

    @GuardedBy("HttpWarmUp.class")
    private static boolean hasRun;

    private HttpWarmUp() {}

    /** A failure only leaves the work to the first request. */
    public static synchronized void runOnce() {
        if (hasRun) {
            return;
        }
        hasRun = true;
        try {
            InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
            requireReachable(loopback);
            sendRequests(loopback, ThrowawayTls.newContext());
        } catch (GeneralSecurityException | IOException | RuntimeException e) {
            log.info("cannot warm up the HTTP client, so its first request will take longer: {}", Causes.describe(e));
        }
    }

    /** A firewall may drop the packets, which would block the application for the whole timeout. */
    private static void requireReachable(InetAddress loopback) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, loopback);
                Socket client = new Socket(Proxy.NO_PROXY)) {
            client.connect(server.getLocalSocketAddress(), CONNECT_MILLIS_MAX);
        }
    }

    private static void sendRequests(InetAddress loopback, SSLContext tls) throws IOException {
        SSLParameters parameters = new SSLParameters();
        parameters.setServerNames(List.of(new SNIHostName(ThrowawayTls.HOST)));
        HttpRequest request = HttpRequest.newBuilder(URI.create("https://" + NAME + "/"))
                .POST(BodyPublishers.ofString(String.valueOf(BODY)))
                .build();
        try (ServerSocket server = tls.getServerSocketFactory().createServerSocket(0, 1, loopback);
                CallerRuntime caller = callerOf(server)) {
            HttpTransport transport =
                    HttpTransport.create(HttpClient.newBuilder().sslContext(tls).sslParameters(parameters));
            try {
                Threads.daemon(NAME, () -> serve(server, 2)).start();
                new HttpCall<>(caller, transport, caller.ownDestination(), request, BodyHandlers.ofString()).send();
                new HttpCall<>(caller, transport, caller.ownDestination(), request, BodyHandlers.ofString())
                        .sendAsync()
                        .join();
            } finally {
                transport.close();
            }
        }
    }

    private static CallerRuntime callerOf(ServerSocket server) {
        Instance host = Instance.of(new ServiceName(NAME), HostPort.parse("127.0.0.1:" + server.getLocalPort()));
        return CallerRuntime.of(
                List.of(host), CallTarget.named(NAME), CallerConfig.defaults().withTimeout(TIMEOUT));
    }

    /** Accepts a single connection. */
    private static void serve(ServerSocket server, int requests) {
        try (Socket connection = server.accept()) {
            server.close();
            connection.setTcpNoDelay(true);
            connection.setSoTimeout((int) TIMEOUT.toMillis());
            InputStream in = connection.getInputStream();
            for (int answered = 0, read = 0; answered < requests && read >= 0; ) {
                read = in.read();
                if (read == BODY) {
                    connection.getOutputStream().write(RESPONSE);
                    answered++;
                }
            }
        } catch (IOException e) {
            log.debug("cannot answer a request of the warm-up", e);
        }
    }
}
