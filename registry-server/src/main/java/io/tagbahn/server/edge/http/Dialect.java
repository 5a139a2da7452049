// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.tagbahn.model.ErrorCause;
import io.tagbahn.model.Origin;
import io.tagbahn.server.edge.Operation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The conventions in which the routes of another registry's API differ from Tagbahn's own. */
public interface Dialect {

    /** Tagbahn's conventions: a bearer token, and problem details for errors. */
    Dialect NATIVE = new Dialect() {};

    /**
     * Returns a token that the request carries in another place than the usual headers.
     *
     * @param headers keyed by lower-case name
     */
    default Optional<String> token(Map<String, String> headers, Map<String, List<String>> parameters) {
        return Optional.empty();
    }

    /** Moves the choice of a namespace, and of its fallback, from where the request has it to the request's context. */
    default WebRequest scoped(WebRequest request, Route route, List<String> pathVariables) {
        return ScopeParameters.applied(request, route);
    }

    /** Returns the operation as which admission control treats a request to a route. */
    default Operation operation(Route route, Map<String, List<String>> parameters) {
        // A conditional write waits for its turn, so its latency must not lower the concurrency limit.
        boolean isChecked = route.operation().feedsConcurrencyLimit()
                && route.parameters().contains("ifSafe")
                && (parameters.containsKey("ifSafe") || parameters.containsKey("dryRun"));
        return isChecked ? Operation.CHANGE_INSTANCES : route.operation();
    }

    /** Returns the interface under which lookups are recorded. */
    default Origin.Api api() {
        return Origin.Api.HTTP;
    }

    /** Returns the path under which metrics count a route. Several spellings of one path share it. */
    default String meteredPath(Route route) {
        return route.template();
    }

    /**
     * Renders an error.
     *
     * @param problem the response that Tagbahn's own API would send
     * @param message what went wrong, starting with the field if there is one
     */
    default WebResponse error(WebResponse problem, String message, Set<ErrorCause> causes) {
        return problem;
    }
}
