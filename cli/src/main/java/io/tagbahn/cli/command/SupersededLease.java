// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.text.Durations;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The warning of {@code register --once} that it has taken an id from a running service. */
final class SupersededLease {

    private SupersededLease() {}

    /** Returns the leased registration with this id, unless the token may not read it or the registry cannot list it. */
    static Optional<ListedInstance> find(RegistryClient client, InstanceId id) {
        try {
            return client.inventory().find(List.of(id)).stream()
                    .filter(listed ->
                            listed.lease().filter(lease -> !lease.isZero()).isPresent())
                    .findFirst();
        } catch (Unauthorized | NotReady | Overloaded | RegistryFault e) {
            return Optional.empty();
        }
    }

    /**
     * Returns a warning unless the command only repeats itself, as a scheduled job does.
     *
     * <p>Generations are times in milliseconds, so a registration that is older than its lease has been renewed. A younger one may
     * not have sent a heartbeat yet. It counts as a service's own if it differs from its successor.
     */
    static Optional<String> warning(ListedInstance earlier, Instance successor, LeaseGrant grant) {
        Duration lease = earlier.lease().orElseThrow();
        boolean wasRenewed = grant.generation() - earlier.generation() > lease.toMillis();
        Instance registered = earlier.instance()
                .withWeight(earlier.ownWeight())
                .withStatus(successor.status())
                .withNamespace(successor.namespace());
        if (!wasRenewed && lease.equals(grant.lease()) && registered.equals(successor)) {
            return Optional.empty();
        }
        return Optional.of(
                "superseded the lease of " + successor.id() + ", which a running service "
                        + (wasRenewed ? "was" : "may have been")
                        + " renewing. That service has lost its tags and metadata, and may disappear in "
                        + Durations.format(grant.lease())
                        + " unless you restart it. To change a running instance, use 'tagbahn set-weight' or 'tagbahn set-status'");
    }
}
