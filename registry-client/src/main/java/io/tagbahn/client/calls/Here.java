// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Locality;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects the {@link Locality} of this process (node, zone and region) from environment variables. For each of the
 * three, the first variable with a valid value wins.
 */
public final class Here {

    /** Variables that name the machine, in order of precedence. */
    public static final List<String> NODE =
            List.of("TAGBAHN_NODE", "NODE_HOSTNAME", "NODE_NAME", "K8S_NODE_NAME", "KUBERNETES_NODE_NAME");

    /** Variables that name the zone, in order of precedence. */
    public static final List<String> ZONE =
            List.of("TAGBAHN_ZONE", "NODE_ZONE", "ZONE", "AVAILABILITY_ZONE", "AWS_AVAILABILITY_ZONE");

    /** Variables that name the region, in order of precedence. */
    public static final List<String> REGION = List.of("TAGBAHN_REGION", "NODE_REGION", "REGION", "AWS_REGION");

    private static final Logger log = LoggerFactory.getLogger(Here.class);

    private Here() {}

    /** Returns the locality from this process's environment, or {@link Locality#UNKNOWN} if no variable is set. */
    public static Locality fromEnvironment() {
        return from(System.getenv());
    }

    /** Returns the locality from the given variables. Invalid values are logged and skipped. */
    public static Locality from(Map<String, String> environment) {
        return new Locality(
                first(environment, NODE, name -> new Locality(name, Optional.empty(), Optional.empty()).node()),
                first(environment, ZONE, name -> new Locality(Optional.empty(), name, Optional.empty()).zone()),
                first(environment, REGION, name -> new Locality(Optional.empty(), Optional.empty(), name).region()));
    }

    private static Optional<String> first(
            Map<String, String> environment, List<String> variables, UnaryOperator<Optional<String>> checked) {
        for (String variable : variables) {
            String value = environment.getOrDefault(variable, "").strip();
            if (value.isEmpty()) {
                continue;
            }
            try {
                return checked.apply(Optional.of(value));
            } catch (InvalidArgument e) {
                log.warn("ignoring environment variable {}: {}", variable, e.getMessage());
            }
        }
        return Optional.empty();
    }
}
