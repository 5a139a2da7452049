// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge;

import io.tagbahn.model.Criticality;
import java.util.Optional;

/** How much calls of a route matter when not all can be served, and what their time tells. */
public enum Operation {
    /** Never refused: it tells how the node is. */
    ALWAYS(Optional.empty(), false),
    LEASE(Optional.of(Criticality.CRITICAL), true),
    LOOKUP(Optional.of(Criticality.NORMAL), true),
    ONTOLOGY(Optional.of(Criticality.NORMAL), false),
    /** Listings, queries by meaning, watches: refused first. */
    LISTING(Optional.of(Criticality.SHEDDABLE), false);

    private final Optional<Criticality> criticality;
    private final boolean isQuick;

    Operation(Optional<Criticality> criticality, boolean isQuick) {
        this.criticality = criticality;
        this.isQuick = isQuick;
    }

    /** Absent where calls are never refused. */
    public Optional<Criticality> criticality() {
        return criticality;
    }

    /** Whether how long its calls take tells how busy other nodes are. */
    public boolean isQuick() {
        return isQuick;
    }
}
