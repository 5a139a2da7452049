// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.Overloaded;
import io.tagbahn.server.edge.CallMeters;
import java.util.IdentityHashMap;

/** Counts and times HTTP requests by route template, so that clients cannot create new label values. */
final class HttpMeters {

    private static final String PROTOCOL = "http";

    private final CallMeters meters;
    private final IdentityHashMap<Route, CallMeters.Meter> byRoute = new IdentityHashMap<>();

    HttpMeters(CallMeters meters, Router routes) {
        this.meters = meters;
        for (Route route : routes.all()) {
            byRoute.put(
                    route,
                    meters.of(PROTOCOL, route.method() + " " + route.dialect().meteredPath(route)));
        }
    }

    void ended(Route route, Exchange.Outcome outcome, long tookNanos) {
        CallMeters.Meter known = byRoute.get(route);
        // A mounted resource has one meter for all methods.
        CallMeters.Meter meter = known == null ? meters.of(PROTOCOL, route.template()) : known;
        meter.ended(
                outcome instanceof Exchange.Outcome.Failed failed ? failed(failed.failure()) : CallMeters.Outcome.OK,
                tookNanos);
    }

    private CallMeters.Outcome failed(Throwable failure) {
        Throwable cause = Futures.cause(failure);
        if (cause instanceof Overloaded overloaded) {
            meters.signalled(overloaded.signal());
        }
        return cause instanceof HttpCall.UnsupportedBody || cause instanceof Preconditions.Failed
                ? CallMeters.Outcome.INVALID
                : CallMeters.Outcome.of(cause);
    }
}
