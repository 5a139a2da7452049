// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.rest;

import io.tagbahn.model.ChangeOptions;
import io.tagbahn.server.edge.http.HttpCall;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The query parameters that make a change of an instance or an ontology conditional. */
final class ChangeParameters {
    static final Set<String> NAMES =
            Set.of("dryRun", "ifSafe", "callersSinceMillis", "ignoreCaller", "allowIncomplete");

    private ChangeParameters() {}

    static Set<String> and(String other) {
        return Stream.concat(NAMES.stream(), Stream.of(other)).collect(Collectors.toSet());
    }

    static ChangeOptions of(HttpCall call) {
        return new ChangeOptions(
                call.flag("dryRun"),
                call.flag("ifSafe"),
                call.millis("callersSinceMillis"),
                Set.copyOf(call.parameters("ignoreCaller")),
                call.flag("allowIncomplete"));
    }
}
