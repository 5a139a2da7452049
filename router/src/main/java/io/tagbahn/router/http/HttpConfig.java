// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.tagbahn.client.calls.CallTarget;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/**
 * The settings of the HTTP proxy.
 *
 * @param name the name of the listener
 * @param threads event loops
 * @param defaultTarget the target of requests that match no route and name no target
 * @param anyTarget whether requests may name their target in a header or host name
 * @param trustForwarded whether all clients are proxies, whose {@code X-Forwarded-*} headers are true
 * @param allowedHosts further names that {@link HostGuard} accepts, in lower case
 */
public record HttpConfig(
        String name,
        InetSocketAddress address,
        int threads,
        Optional<Path> routes,
        Optional<CallTarget> defaultTarget,
        boolean anyTarget,
        boolean trustForwarded,
        ProxyTls tls,
        ClientLimits limits,
        Set<String> allowedHosts) {

    private static final String INGRESS = "ingress";

    /**
     * Returns the settings of a plain listener with one event loop per core and no routes. Requests may name their target
     * only if the address is on the loopback.
     */
    public static HttpConfig on(InetSocketAddress address) {
        int cores = Runtime.getRuntime().availableProcessors();
        return new HttpConfig(
                "http",
                address,
                cores,
                Optional.empty(),
                Optional.empty(),
                address.getAddress().isLoopbackAddress(),
                false,
                ProxyTls.NONE,
                ClientLimits.DEFAULTS,
                Set.of());
    }

    public HttpConfig withRoutes(Path file) {
        return new HttpConfig(
                name,
                address,
                threads,
                Optional.of(file),
                defaultTarget,
                anyTarget,
                trustForwarded,
                tls,
                limits,
                allowedHosts);
    }

    public HttpConfig withDefaultTarget(CallTarget target) {
        return new HttpConfig(
                name,
                address,
                threads,
                routes,
                Optional.of(target),
                anyTarget,
                trustForwarded,
                tls,
                limits,
                allowedHosts);
    }

    public HttpConfig withTls(ProxyTls newTls) {
        return new HttpConfig(
                name, address, threads, routes, defaultTarget, anyTarget, trustForwarded, newTls, limits, allowedHosts);
    }

    public HttpConfig withLimits(ClientLimits newLimits) {
        return new HttpConfig(
                name, address, threads, routes, defaultTarget, anyTarget, trustForwarded, tls, newLimits, allowedHosts);
    }

    /** Returns the settings of a second listener for outsiders, who can reach only the routes and the default target. */
    public HttpConfig ingressOn(InetSocketAddress outside) {
        return new HttpConfig(
                INGRESS, outside, threads, routes, defaultTarget, false, trustForwarded, tls, limits, Set.of());
    }

    /** Returns whether the clients are outsiders, who must not learn any internal address. */
    boolean isIngress() {
        return name.equals(INGRESS);
    }
}
