// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.router.Dispatcher;
import io.tagbahn.router.Targets;
import io.tagbahn.router.routes.Route;
import io.tagbahn.router.routes.RoutesFile;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the route of a request: the first matching rule, else the target that it names, else the default. */
final class RouteTable implements RoutesFile.Table {

    private static final String SERVICE_DOMAIN = ".service.tagbahn";
    private static final String CONCEPT_DOMAIN = ".concept.tagbahn";

    private final Dispatcher dispatcher;
    private final boolean anyTarget;
    private final HostGuard hostGuard;
    /** Routes serve any host name, as behind a reverse proxy, unless the operator has listed the names. */
    private final boolean guardsRoutes;

    private final @Nullable Route fallback;
    private volatile List<Route> rules = List.of();

    RouteTable(Dispatcher dispatcher, HttpConfig config) {
        this.dispatcher = dispatcher;
        this.anyTarget = config.anyTarget();
        this.hostGuard = new HostGuard(config.address(), config.allowedHosts());
        this.guardsRoutes = !config.allowedHosts().isEmpty();
        this.fallback = config.defaultTarget().map(Route::to).orElse(null);
    }

    @Override
    public boolean prepare(List<Route> newRules) {
        return dispatcher.prepare(
                HttpListener.HTTP, newRules.stream().map(Route::destination).toList());
    }

    @Override
    public void replace(List<Route> newRules) {
        dispatcher.pin(
                HttpListener.HTTP,
                Stream.concat(newRules.stream(), Stream.ofNullable(fallback))
                        .map(Route::destination)
                        .toList());
        rules = newRules;
    }

    /**
     * @param dependsOn is told the headers that affect the response, even if that is a refusal
     * @throws Refusal if the request has no route, an ambiguous path or a foreign host, or names an invalid target
     */
    Route find(RequestHead head, HttpServerRequest request, Consumer<CacheKeys> dependsOn) {
        String host = head.host();
        String path = head.target().path();
        String lenientPath = head.target().lenientPath();
        for (Route rule : rules) {
            if (rule.matches(host, path)) {
                if (guardsRoutes && rule.host().isEmpty()) {
                    hostGuard.check(head, request);
                }
                if (rule.destination().takesValues()) {
                    dependsOn.accept(CacheKeys.VALUES);
                }
                return rule;
            }
            // A later rule may lead to the same instances, without this rule's limits.
            if (!lenientPath.equals(path) && rule.matches(host, lenientPath)) {
                throw new Refusal(400, "the path is ambiguous; write it with single, unescaped slashes and without ;");
            }
        }
        if (anyTarget && (head.method().equals(HttpMethod.GET) || head.method().equals(HttpMethod.HEAD))) {
            dependsOn.accept(CacheKeys.TARGET);
        }
        CallTarget named = anyTarget ? named(host, request.headers()) : null;
        if (named != null || guardsRoutes) {
            hostGuard.check(head, request);
        }
        if (named != null) {
            return Route.to(named);
        }
        if (fallback == null) {
            throw new Refusal(
                    404,
                    "no route matches the request"
                            + (anyTarget ? "; name a target with Tagbahn-Service or Tagbahn-Concept" : ""));
        }
        return fallback;
    }

    private static @Nullable CallTarget named(String host, MultiMap headers) {
        String service = headers.get(ProxyHeaders.SERVICE);
        String concept = headers.get(ProxyHeaders.CONCEPT);
        if (service != null && concept != null) {
            throw new Refusal(400, "send either Tagbahn-Service or Tagbahn-Concept, not both");
        }
        if (service == null && concept == null) {
            service = subdomain(host, SERVICE_DOMAIN);
            concept = subdomain(host, CONCEPT_DOMAIN);
        }
        try {
            if (service != null) {
                return Targets.service(utf8(service));
            }
            return concept == null ? null : Targets.concept(utf8(concept));
        } catch (InvalidArgument e) {
            throw new Refusal(400, (service != null ? "invalid service name: " : "invalid concept: ") + e.reason());
        }
    }

    private static @Nullable String subdomain(String host, String domain) {
        int length = host.length() - domain.length();
        return length > 0 && host.regionMatches(true, length, domain, 0, domain.length())
                ? host.substring(0, length)
                : null;
    }

    /** The HTTP decoder returns one character per byte. */
    static String utf8(String header) {
        return new String(header.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }
}
