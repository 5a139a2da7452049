// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.tagbahn.net.LocalNames;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.Set;

/**
 * Prevents DNS rebinding, in which a web page reaches a loopback port through a name that its author controls. It refuses
 * only the requests that such a page could have sent.
 */
final class HostGuard {

    private final boolean active;
    private final Set<String> allowed;

    /** @param allowed further host names, in lower case. Naming any also turns the guard on beyond the loopback. */
    HostGuard(InetSocketAddress listener, Set<String> allowed) {
        this.active = listener.getAddress().isLoopbackAddress() || !allowed.isEmpty();
        this.allowed = allowed;
    }

    /** @throws Refusal if the host could be a web page's own name */
    void check(RequestHead head, HttpServerRequest request) {
        if (!active || isNotFromAPage(head, request)) {
            return;
        }
        String host = head.host().toLowerCase(Locale.ROOT);
        // Nobody can register a name without a dot, or one under .tagbahn, in the public DNS.
        if (host.indexOf('.') >= 0
                && !LocalNames.isLocal(host)
                && !host.endsWith(".tagbahn")
                && !allowed.contains(host)) {
            throw new Refusal(
                    421,
                    "this port refuses unknown host names to prevent DNS rebinding; use localhost, or list the name in --allowed-host");
        }
    }

    /**
     * A browser verifies the name in a certificate, speaks HTTP/2 only over TLS, and sends an absolute URL only to its
     * configured proxy.
     */
    private static boolean isNotFromAPage(RequestHead head, HttpServerRequest request) {
        return request.isSSL()
                || request.version() == HttpVersion.HTTP_2
                || head.target().authority() != null;
    }
}
