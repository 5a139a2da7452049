// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.internal.sparql.Budget;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds the ends of leases for one query. No log reports a heartbeat, so the leases of a snapshot that was only brought up to date
 * are older than the snapshot. The first few of them are read one by one, and the others come from a new listing.
 */
final class LeaseEnds {

    private static final int SINGLE_READS_MAX = 16;

    private final RegistryReader reader;
    private final RegistrySnapshot snapshot;
    private final CallContext context;
    private final Budget budget;
    private final Map<InstanceId, Optional<Instant>> singles = new HashMap<>();
    private @Nullable RegistrySnapshot listed;

    LeaseEnds(RegistryReader reader, RegistrySnapshot snapshot, CallContext context, Budget budget) {
        this.reader = reader;
        this.snapshot = snapshot;
        this.context = context;
        this.budget = budget;
        this.listed = snapshot.isListed() ? snapshot : null;
    }

    /** Returns the end of an instance's lease, or empty if it has none or has gone since the snapshot was taken. */
    Optional<Instant> of(DescribedInstance instance) {
        if (instance.registration().persistent()) {
            return Optional.empty();
        }
        try {
            if (listed == null && singles.size() < SINGLE_READS_MAX && !singles.containsKey(instance.id())) {
                reader.readAgain(instance.id(), snapshot, context, budget)
                        .ifPresent(tables -> singles.put(instance.id(), end(instance, tables)));
            }
            Optional<Instant> single = singles.get(instance.id());
            if (single != null) {
                return single;
            }
            if (listed == null) {
                listed = reader.listedSnapshot(context, budget);
            }
            return end(instance, listed.tables());
        } catch (RegistryException e) {
            throw budget.fail(e);
        }
    }

    private Optional<Instant> end(DescribedInstance instance, RegistrationTables tables) {
        return tables.instances().get(instance.node(), budget) instanceof DescribedInstance current
                        && !current.registration().persistent()
                ? Optional.of(current.readAt().plus(current.registration().remaining()))
                : Optional.empty();
    }

    /** Returns the reason why the leases that were read may be degraded. */
    DegradedReason degradedReason() {
        return (listed == null ? snapshot : listed).degradedReason();
    }
}
