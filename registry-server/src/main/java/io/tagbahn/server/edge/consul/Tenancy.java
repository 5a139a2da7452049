// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.server.edge.Operation;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.edge.http.LenientJson;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.edge.http.WebRequest;
import io.tagbahn.server.service.gateway.RequestGuard;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Finds the namespace of a request, and refuses one that is meant for another datacenter, partition, peer or sameness group.
 * Tagbahn has none of those, so serving it would let one tenant's services replace or answer for another's.
 */
record Tenancy(ConsulConfig config, RequestGuard guard) {

    private static final String WILDCARD = "*";

    private static final List<String> DATACENTER = List.of("dc", "datacenter");
    private static final List<String> NAMESPACE = List.of("ns", "namespace");
    private static final List<String> PARTITION = List.of("partition", "ap");
    private static final List<String> SAMENESS_GROUP = List.of("sg", "sameness-group");

    /** Returns a route that checks each request before the given route handles it. */
    Route guarded(Route route) {
        Route.Handler handler = call -> {
            check(call);
            return isForOwnDatacenter(call)
                    ? route.handler().run(resolved(call, route.operation()))
                    : CompletableFuture.completedFuture(ConsulDialect.NO_PATH);
        };
        return route.handledBy(handler);
    }

    private boolean isForOwnDatacenter(HttpCall call) {
        for (String name : DATACENTER) {
            for (String value : call.parameters(name)) {
                if (!config.isOwn(value)) {
                    return false;
                }
            }
        }
        return true;
    }

    private static void check(HttpCall call) {
        for (String name : PARTITION) {
            call.parameters(name).forEach(value -> requireDefault(name, value, "admin partitions"));
        }
        call.request()
                .header("x-consul-partition")
                .ifPresent(value -> requireDefault("X-Consul-Partition", value, "admin partitions"));
        for (String name : SAMENESS_GROUP) {
            call.parameters(name).forEach(value -> requireEmpty(name, value, "sameness groups"));
        }
        call.parameters("peer").forEach(value -> requireEmpty("peer", value, "cluster peering"));
    }

    /** Returns a request whose parameter {@code ns} names the namespace that Consul's parameters, or else its header, name. If they give the wildcard, the parameter {@code namespace} holds it. */
    static WebRequest withNativeNamespace(WebRequest request) {
        Optional<Namespace> named = Optional.empty();
        boolean hasWildcard = false;
        for (String name : NAMESPACE) {
            for (String value : request.parameters().getOrDefault(name, List.of())) {
                named = agreed(named, name, readValue(request, value));
                hasWildcard |= value.equals(WILDCARD);
            }
        }
        if (named.isEmpty() && !hasWildcard) {
            String header = request.header("x-consul-namespace").orElse("");
            named = parse("X-Consul-Namespace", readValue(request, header));
            hasWildcard = header.equals(WILDCARD);
        }
        if (named.isEmpty() && !hasWildcard && !request.parameters().containsKey("ns")) {
            return request;
        }
        Map<String, List<String>> parameters = new LinkedHashMap<>(request.parameters());
        parameters.remove("ns");
        if (hasWildcard) {
            parameters.put("namespace", List.of(WILDCARD));
        }
        named.ifPresent(namespace -> parameters.put("ns", List.of(namespace.name())));
        return request.with(parameters, request.context());
    }

    /** The wildcard names no namespace in a read; see {@link #resolved}. In a write it is an invalid name. */
    private static String readValue(WebRequest request, String value) {
        return value.equals(WILDCARD) && !request.method().equals("PUT") ? "" : value;
    }

    /** Each namespace acts as a registry of its own, so a read of all of them is served only if the caller can read just one. */
    private HttpCall resolved(HttpCall call, Operation operation) {
        boolean isOfCluster = operation == Operation.MEMBERS || operation == Operation.STATUS;
        if (isOfCluster
                || call.context().namespace().isPresent()
                || !call.parameters("namespace").contains(WILDCARD)) {
            return call;
        }
        List<Namespace> readable = guard.readableNamespaces(call.context());
        if (readable.size() > 1) {
            throw new InvalidArgument(
                    "ns",
                    "'*' stands for " + readable.size() + " namespaces, but a read covers only one; name one of them");
        }
        return readable.isEmpty() ? call : in(readable.get(0), call);
    }

    private static HttpCall in(Namespace namespace, HttpCall call) {
        WebRequest request = call.request();
        return new HttpCall(
                request.with(request.parameters(), call.context().withNamespace(namespace)),
                call.pathVariables(),
                call.caller());
    }

    /**
     * Returns a write in the namespace that its body names. As in Consul, the body takes precedence.
     *
     * @param unnamed the namespace of the write if its body names none
     * @throws InvalidArgument if a check is for another namespace than its service
     */
    static HttpCall inNamespaceOf(LenientJson body, HttpCall call, Namespace unnamed) {
        Optional<Namespace> named = agreed(agreed(Optional.empty(), body), body.get("Service"));
        boolean hasOnlyChecks =
                !body.get("Node").isAbsent() && body.get("Service").isAbsent();
        if (named.isEmpty() && !hasOnlyChecks) {
            named = Optional.of(unnamed);
        }
        for (LenientJson check : CheckDefinition.listedIn(body)) {
            named = agreed(named, check);
        }
        return in(named.orElse(unnamed), call);
    }

    private static Optional<Namespace> agreed(Optional<Namespace> earlier, LenientJson object) {
        LenientJson field = object.get("Namespace");
        return agreed(earlier, field.path(), field.text());
    }

    private static Optional<Namespace> agreed(Optional<Namespace> earlier, String field, String value) {
        Optional<Namespace> named = parse(field, value);
        if (earlier.isPresent() && named.isPresent() && !earlier.equals(named)) {
            throw new InvalidArgument(
                    field, "is '" + named.get() + "', but the request is for the namespace '" + earlier.get() + "'");
        }
        return earlier.or(() -> named);
    }

    /** Consul's names match in any case, and its clients send an empty one for none. */
    private static Optional<Namespace> parse(String field, String value) {
        try {
            return value.isEmpty() ? Optional.empty() : Optional.of(new Namespace(value.toLowerCase(Locale.ROOT)));
        } catch (InvalidArgument e) {
            throw e.at(field);
        }
    }

    private static void requireDefault(String field, String value, String feature) {
        if (!value.isEmpty() && !value.equalsIgnoreCase("default")) {
            throw new InvalidArgument(field, "Tagbahn does not support " + feature + "; leave it out or use 'default'");
        }
    }

    static void requireEmpty(String field, String value, String feature) {
        if (!value.isEmpty()) {
            throw new InvalidArgument(field, "Tagbahn does not support " + feature + "; leave it out");
        }
    }
}
