// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.tagbahn.client.ProviderRow;
import io.tagbahn.router.Destination;
import io.tagbahn.router.routes.Route;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.ArrayList;
import java.util.List;

/** CORS on routes with values or rows. Providers decide which origins they serve, and the router adds only its own headers. */
final class CrossOrigin {

    private CrossOrigin() {}

    static boolean isPreflight(HttpServerRequest request) {
        return request.method().equals(HttpMethod.OPTIONS)
                && request.headers().contains(HttpHeaders.ORIGIN)
                && request.headers().contains(HttpHeaders.ACCESS_CONTROL_REQUEST_METHOD);
    }

    /**
     * Returns the route of a preflight. That has no {@code Tagbahn-Values}, so unless its URL has all values, it goes to any
     * of the route's providers.
     *
     * @throws Refusal with the status 204, which grants nothing, if no provider can be asked
     */
    static Route routeOfPreflight(Route route, RequestTarget target) {
        if (route.rows() == Route.Rows.BODY) {
            throw noProvider();
        }
        Destination destination = RequestValues.areComplete(route, target)
                ? route.destination()
                : route.destination().candidates().orElseThrow(CrossOrigin::noProvider);
        return new Route(
                route.host(),
                route.prefix(),
                destination,
                route.stripPrefix(),
                route.timeout(),
                route.idempotent(),
                route.limiter(),
                Route.Rows.HIDDEN);
    }

    private static Refusal noProvider() {
        return new Refusal(204, "the route has no provider that could answer a preflight");
    }

    /** Keeps a preflight from asking for {@code Tagbahn-Values}, which no provider gets. Returns whether it asked. */
    static boolean removeValuesFrom(MultiMap preflight) {
        List<String> asked = new ArrayList<>(
                ProxyHeaders.elements(String.join(",", preflight.getAll(HttpHeaders.ACCESS_CONTROL_REQUEST_HEADERS))));
        if (!asked.remove("tagbahn-values")) {
            return false;
        }
        preflight.remove(HttpHeaders.ACCESS_CONTROL_REQUEST_HEADERS);
        if (!asked.isEmpty()) {
            preflight.set(HttpHeaders.ACCESS_CONTROL_REQUEST_HEADERS, String.join(",", asked));
        }
        return true;
    }

    static void allowValues(MultiMap response) {
        extendGrant(response, HttpHeaders.ACCESS_CONTROL_ALLOW_HEADERS, ProxyHeaders.VALUES.toString());
    }

    static void exposeRow(MultiMap response) {
        extendGrant(response, HttpHeaders.ACCESS_CONTROL_EXPOSE_HEADERS, ProviderRow.HEADER);
    }

    private static void extendGrant(MultiMap response, CharSequence list, String header) {
        if (response.contains(HttpHeaders.ACCESS_CONTROL_ALLOW_ORIGIN)) {
            List<String> headers = new ArrayList<>(response.getAll(list));
            headers.add(header);
            response.set(list, String.join(", ", headers));
        }
    }
}
