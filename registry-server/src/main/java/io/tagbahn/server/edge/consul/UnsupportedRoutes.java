// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.server.edge.Operation;
import io.tagbahn.server.edge.http.HttpReply;
import io.tagbahn.server.edge.http.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The parts of Consul that Tagbahn does not have. Reads find nothing, and block like any other so that clients do not
 * spin. Writes fail, because a client that believes it holds a lock would do harm.
 */
record UnsupportedRoutes(BlockingQueries queries) {

    private static final List<String> WRITES = List.of("PUT", "POST", "DELETE");
    private static final List<String> ALL = List.of("GET", "PUT", "POST", "DELETE");

    static HttpReply notImplemented(String what, String advice) {
        return ConsulDialect.text(501, "Tagbahn does not support " + what + "; " + advice);
    }

    List<Route> routes() {
        List<Route> routes = new ArrayList<>();
        Query noKey = Query.constant(Result.text(404, ""));
        Query none = Query.constant(Result.json(List.of()));
        routes.add(queries.route("kv/{key*}", Operation.DISCOVER, call -> noKey));
        for (String path : List.of(
                "session/{rest*}", "query", "event/list", "health/connect/{name*}", "catalog/connect/{name*}")) {
            routes.add(queries.route(path, Operation.DISCOVER, call -> none));
        }
        HttpReply keepConsul = notImplemented(
                "keys, sessions, locks, transactions, events or prepared queries", "use Consul for them");
        for (String path : List.of("kv/{key*}", "session/{rest*}", "txn", "event/fire/{name*}")) {
            refuse(routes, WRITES, path, keepConsul);
        }
        refuse(routes, ALL, "query/{rest*}", keepConsul);
        refuse(
                routes,
                List.of("PUT"),
                "agent/maintenance",
                notImplemented("maintenance of a whole node", "name a service"));
        refuse(routes, ALL, "acl/{rest*}", ConsulDialect.text(401, "ACL support disabled; use 'tagbahn token'"));
        HttpReply noConnect = ConsulDialect.text(
                500, "Connect must be enabled in order to use this endpoint; Tagbahn does not support it");
        refuse(routes, ALL, "connect/{rest*}", noConnect);
        refuse(routes, ALL, "agent/connect/{rest*}", noConnect);
        return routes;
    }

    private static void refuse(List<Route> routes, List<String> methods, String path, HttpReply reply) {
        methods.forEach(method -> routes.add(ConsulDialect.route(
                method, path, Operation.RESOURCE, call -> CompletableFuture.completedFuture(reply))));
    }
}
