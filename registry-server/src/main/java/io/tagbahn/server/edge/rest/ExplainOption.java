// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.rest;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.edge.http.HttpCall;
import java.util.Optional;

/** The parameters with which a lookup asks for an explanation. */
final class ExplainOption {

    static final String EXPLAIN = "explain";
    static final String WHY = "why";

    private ExplainOption() {}

    static boolean isGiven(HttpCall call) {
        return call.flag(EXPLAIN) || call.nonEmpty(WHY).isPresent();
    }

    /** Returns the service whose presence or absence is to be explained. */
    static Optional<ServiceName> service(HttpCall call) {
        try {
            return call.nonEmpty(WHY).map(ServiceName::new);
        } catch (InvalidServiceName e) {
            throw new InvalidArgument(WHY, "is not a service name: " + e.getMessage());
        }
    }
}
