// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.tagbahn.server.trace.Span;
import io.tagbahn.server.trace.Tracing;

/** Adds tracing to HTTP routes. */
public final class TracedRoutes {

    private TracedRoutes() {}

    /** Returns a route that runs each sampled request in a server span. */
    public static Route of(Route route, Tracing tracing) {
        return new Route(route.method(), route.template(), route.parameters(), route.operation(), call -> {
                    Span span = tracing.startServerSpan(
                            route.method() + " " + route.template(),
                            call.request().context().traceParent());
                    if (span == null) {
                        return route.handler().run(call);
                    }
                    try {
                        return Span.within(span, () -> route.handler().run(call))
                                .whenComplete((reply, error) -> span.end(error));
                    } catch (RuntimeException e) {
                        span.end(e);
                        throw e;
                    }
                })
                .in(route.dialect());
    }
}
