// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import java.util.Comparator;
import java.util.OptionalInt;

/**
 * An operator's versioned override of an instance's weight.
 *
 * @param value empty if the override was cleared
 * @param version the higher one wins, whatever the order of delivery; 0 if none was ever set
 * @param author who set it; empty if that is unknown
 * @param service the service for which it was set; empty if that is unknown. Nodes of earlier releases drop it
 */
public record WeightOverride(OptionalInt value, String reason, long version, String author, String service) {

    /** No override. */
    public static final WeightOverride NONE = cleared(0);

    static final Comparator<WeightOverride> PRECEDENCE = Comparator.comparingLong(WeightOverride::version)
            .thenComparingInt(override -> override.value().orElse(-1))
            .thenComparing(WeightOverride::reason)
            .thenComparing(WeightOverride::author);

    /** @throws InvalidArgument if the weight or the version is out of range */
    public WeightOverride {
        value.ifPresent(WeightOverride::check);
        long versionMin = value.isPresent() ? 1 : 0;
        if (version < versionMin) {
            throw new InvalidArgument("weight.version", "must be at least " + versionMin + ", got " + version);
        }
    }

    public static WeightOverride cleared(long version) {
        return new WeightOverride(OptionalInt.empty(), "", version, "", "");
    }

    /** @throws InvalidArgument if no instance can have this weight */
    public static void check(int weight) {
        if (weight < 0 || weight > Instance.WEIGHT_MAX) {
            throw new InvalidArgument("weight", "must be between 0 and " + Instance.WEIGHT_MAX + ", got " + weight);
        }
    }

    public boolean isSet() {
        return value.isPresent();
    }

    /** Returns true if the weight is set, unless it was set for another service that had the instance's id. */
    public boolean appliesTo(Instance instance) {
        return isSet()
                && (service.isEmpty() || service.equals(instance.serviceName().value()));
    }

    /** Returns the instance with the weight that applies to it. */
    public Instance applyTo(Instance instance) {
        return appliesTo(instance) ? instance.withWeight(value.getAsInt()) : instance;
    }

    public WeightOverride withReason(String newReason) {
        return new WeightOverride(value, newReason, version, author, service);
    }

    public WeightOverride withService(String newService) {
        return isSet() ? new WeightOverride(value, reason, version, author, newService) : this;
    }
}
