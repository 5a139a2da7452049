// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import java.util.Collection;
import java.util.Optional;

/** The instances of one namespace by {@link Topic}, each group sorted by instance id. */
record ConsulIndex(ConsulCatalog catalog, Namespace namespace) {

    Optional<ConsulInstance> get(InstanceId id) {
        return Optional.ofNullable(catalog.instances(namespace, Topic.ALL).get(id));
    }

    /** Returns the instance that describes each node, in no particular order. */
    Collection<ConsulInstance> nodes() {
        return catalog.nodes(namespace);
    }

    Collection<ConsulInstance> in(Topic topic) {
        return catalog.instances(namespace, topic).values();
    }
}
