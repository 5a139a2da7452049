// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.edge.http.Route;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Refuses requests that are meant for another datacenter, namespace, partition, peer or sameness group. Tagbahn has one
 * catalog, so serving them would let one tenant's services replace or answer for another's.
 */
record Tenancy(ConsulConfig config) {

    private static final List<String> DATACENTER = List.of("dc", "datacenter");
    private static final List<String> NAMESPACE = List.of("ns", "namespace");
    private static final List<String> PARTITION = List.of("partition", "ap");
    private static final List<String> SAMENESS_GROUP = List.of("sg", "sameness-group");

    /** Returns a route that checks each request before the given route handles it. */
    Route guarded(Route route) {
        Route.Handler handler = call -> {
            check(call);
            return isForOwnDatacenter(call)
                    ? route.handler().run(call)
                    : CompletableFuture.completedFuture(ConsulDialect.NO_PATH);
        };
        return new Route(
                route.method(), route.template(), route.parameters(), route.operation(), handler, route.dialect());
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
        for (String name : NAMESPACE) {
            call.parameters(name).forEach(value -> checkNamespace(call, name, value));
        }
        call.request()
                .header("x-consul-namespace")
                .ifPresent(value -> checkNamespace(call, "X-Consul-Namespace", value));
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

    /** A read may ask for all namespaces, which is the default one. */
    private static void checkNamespace(HttpCall call, String field, String value) {
        if (!value.equals("*") || call.request().method().equals("PUT")) {
            requireDefault(field, value, "namespaces");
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
