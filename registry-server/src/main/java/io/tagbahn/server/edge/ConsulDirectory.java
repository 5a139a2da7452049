// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.Degradable;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Origin.Family;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The lookups behind the DNS domain {@code consul}. Names and tags match in any case. A tagged address of the wanted family replaces an
 * address of the other.
 */
public interface ConsulDirectory {

    /** The instances that a lookup has found, and its mark. */
    record Found(Collection<Instance> instances, DegradedReason degradedReason) implements Degradable {}

    String datacenter();

    /** Returns the lookups of one request. They fail with {@link io.tagbahn.model.NotFound} if its namespace does not exist. */
    ConsulDirectory in(CallContext context);

    /**
     * Returns the instances of a service or concept that are not critical, with Consul's weights. If there are
     * none, the namespace's fallback list answers.
     *
     * @param port selects the instances that have a port of this name, and makes it their main port
     * @return fails with {@link io.tagbahn.model.NotFound} if no instance has the name, whatever its health
     */
    CompletionStage<Found> service(String name, Optional<String> tag, Optional<String> port, Family family);

    /**
     * Returns an instance with the node's address and metadata.
     *
     * @return fails with {@link io.tagbahn.model.NotFound} if there is no such node
     */
    CompletionStage<Found> node(String name, Family family);
}
