// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.edge.Operation;

/** Reports the registrations and heartbeats that a route denies before it calls a service, which would log them itself. */
public final class DeniedRegistrations {

    public interface Listener {

        /** @param operation {@link Operation#REGISTER} or {@link Operation#HEARTBEAT} */
        void denied(Operation operation, HttpCall call, Unauthorized denial);
    }

    private DeniedRegistrations() {}

    /** Returns a route that reports to the listener, or the same route if it is for another operation. */
    public static Route reported(Route route, Listener listener) {
        if (route.operation() != Operation.REGISTER && route.operation() != Operation.HEARTBEAT) {
            return route;
        }
        return route.handledBy(call -> {
            try {
                return route.handler().run(call);
            } catch (Unauthorized denial) {
                listener.denied(route.operation(), call, denial);
                throw denial;
            }
        });
    }
}
