// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import java.lang.reflect.Method;
import java.net.http.HttpClient;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The clients of an {@link HttpCaller}. There are two, because the JDK sets the connect timeout for a client and not for a request.
 *
 * @param quick gives up on a connection early enough for another host to take the call
 * @param patient makes a call's last possible attempt, which gains nothing by giving up on a distant or busy host
 * @param isOwned whether they end with the caller
 */
record HttpClients(HttpClient quick, HttpClient patient, boolean isOwned) {
    /** Allows for a lost SYN, or for the first TLS handshake of a JVM. */
    private static final Duration LAST_CONNECT_MAX = Duration.ofSeconds(3);

    private static final Logger log = LoggerFactory.getLogger(HttpClients.class);

    static HttpClients create() {
        return new HttpClients(newClient(CallAttempt.CONNECT_MAX), newClient(LAST_CONNECT_MAX), /* isOwned= */ true);
    }

    static HttpClients supplied(HttpClient client) {
        return new HttpClients(client, client, /* isOwned= */ false);
    }

    private static HttpClient newClient(Duration connectTimeout) {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(connectTimeout)
                .build();
    }

    void close() {
        // Before Java 21, only the garbage collector can end a client.
        if (isOwned && Runtime.version().feature() >= 21) {
            try {
                Method shutdown = HttpClient.class.getMethod("shutdown");
                shutdown.invoke(quick);
                shutdown.invoke(patient);
            } catch (ReflectiveOperationException e) {
                log.debug("cannot shut down an HTTP client", e);
            }
        }
    }
}
