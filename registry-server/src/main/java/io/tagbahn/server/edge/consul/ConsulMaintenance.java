// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.model.InstanceStatus;
import io.tagbahn.server.edge.http.LenientJson;
import io.tagbahn.server.protocol.NamedChecks;
import java.util.Optional;

/** Translates Consul's maintenance mode, which it lists as a check, into a status override. */
public final class ConsulMaintenance {

    private ConsulMaintenance() {}

    /** Returns the override's reason, if an element of {@code health/service} or its node is in maintenance. */
    public static Optional<String> reason(LenientJson entry) {
        return entry.get("Checks").items().stream()
                .filter(check -> isMaintenance(check.get("CheckID").text()))
                .findFirst()
                .map(check -> ConsulInstance.MAINTENANCE
                        + CheckDefinition.or(check.get("Notes").text(), "no reason was given"));
    }

    /** Returns the registration out of service, and without the checks for which the override stands. */
    public static ConsulRegistration applyTo(ConsulRegistration registration) {
        return new ConsulRegistration(
                registration.instance().withStatus(InstanceStatus.OUT_OF_SERVICE),
                registration.tags(),
                new NamedChecks(registration.checks().all().stream()
                        .filter(check -> !isMaintenance(check.id()))
                        .toList()),
                registration.node());
    }

    private static boolean isMaintenance(String checkId) {
        return checkId.equals("_node_maintenance") || checkId.startsWith("_service_maintenance:");
    }
}
