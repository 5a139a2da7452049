// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.InstanceStatus;
import java.util.Comparator;

/**
 * An operator's versioned override of an instance's status, together with the override of its weight. The two parts are
 * stored and replicated as one, but each has its own version, so that a change of one never undoes a change of the other.
 *
 * @param status {@link InstanceStatus#UP} clears an earlier override
 * @param version the higher one wins, whatever the order of delivery; 0 if none was ever set
 * @param author who set it; empty if that is unknown. Nodes of earlier releases drop it, so it never decides a merge
 * @param service the service for which the status was set; empty if that is unknown. It is merged like the author
 */
public record OperatorOverride(
        InstanceStatus status, String reason, long version, String author, String service, WeightOverride weight) {

    /** No override. */
    public static final OperatorOverride NONE = new OperatorOverride(InstanceStatus.UP, "", 0);

    private static final Comparator<OperatorOverride> PRECEDENCE = Comparator.comparingLong(OperatorOverride::version)
            .thenComparing(OperatorOverride::status)
            .thenComparing(OperatorOverride::reason);

    public OperatorOverride {
        if (version < 0) {
            throw new IllegalArgumentException("version must be at least 0, got " + version);
        }
    }

    /** Creates an override of an unknown author. */
    public OperatorOverride(InstanceStatus status, String reason, long version) {
        this(status, reason, version, "");
    }

    /** Creates an override of the status alone. */
    public OperatorOverride(InstanceStatus status, String reason, long version, String author) {
        this(status, reason, version, author, "", WeightOverride.NONE);
    }

    public OperatorOverride withWeight(WeightOverride newWeight) {
        return newWeight.equals(weight)
                ? this
                : new OperatorOverride(status, reason, version, author, service, newWeight);
    }

    /** Returns a copy in which each part that is in effect belongs to this service. */
    public OperatorOverride forService(String name) {
        return new OperatorOverride(
                status, reason, version, author, status == InstanceStatus.UP ? "" : name, weight.withService(name));
    }

    /** Returns the service of the part that was set last, or an empty string if no part records one. */
    public String latestService() {
        boolean usesWeightService = service.isEmpty() || (!weight.service().isEmpty() && weight.version() > version);
        return usesWeightService ? weight.service() : service;
    }

    /** Returns true if the status or the weight is overridden. */
    public boolean isInEffect() {
        return status != InstanceStatus.UP || weight.isSet();
    }

    /** Returns the version of the part that changed last, or 0 if neither was ever set. */
    public long latestVersion() {
        return Math.max(version, weight.version());
    }

    /** Returns the newer status and the newer weight of two copies. */
    public OperatorOverride merge(OperatorOverride other) {
        int order = PRECEDENCE.compare(other, this);
        // A copy that came through an earlier release has lost its service, and perhaps its author.
        boolean knowsMore = service.isEmpty() && (author.isEmpty() || !other.service.isEmpty());
        boolean takesStatus = other.version > 0 && (order > 0 || (order == 0 && knowsMore));
        int weightOrder = WeightOverride.PRECEDENCE.compare(other.weight, weight);
        boolean takesWeight =
                weightOrder > 0 || (weightOrder == 0 && weight.service().isEmpty());
        return (takesStatus ? other : this).withWeight(takesWeight ? other.weight : weight);
    }

    /** Returns true if the same write is in effect in both copies, for the status or for the weight. */
    public boolean sharesWriteWith(OperatorOverride other) {
        return (status != InstanceStatus.UP && PRECEDENCE.compare(this, other) == 0)
                || (weight.isSet() && WeightOverride.PRECEDENCE.compare(weight, other.weight) == 0);
    }

    /** Returns a copy in which each part that is in effect is cleared, at this version or a later one. */
    public OperatorOverride cleared(long versionMin) {
        OperatorOverride up = status == InstanceStatus.UP
                ? this
                : new OperatorOverride(InstanceStatus.UP, "", Math.max(version + 1, versionMin));
        return up.withWeight(
                weight.isSet() ? WeightOverride.cleared(Math.max(weight.version() + 1, versionMin)) : weight);
    }
}
