// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.InstanceId;
import java.util.OptionalInt;

/**
 * Sets or clears a weight override.
 *
 * @param weight empty to clear the override
 */
public record WeightChange(InstanceId id, OptionalInt weight, String reason, String author) implements OverrideChange {

    /** Returns the change with which the registry itself clears an override. */
    public static WeightChange clearing(InstanceId id) {
        return new WeightChange(id, OptionalInt.empty(), "", "");
    }

    @Override
    public String subject() {
        return "weight";
    }

    @Override
    public String valueText() {
        return sets() ? Integer.toString(weight.getAsInt()) : "its own";
    }

    @Override
    public OperatorOverride at(long version) {
        return OperatorOverride.NONE.withWeight(
                sets() ? new WeightOverride(weight, reason, version, author, "") : WeightOverride.cleared(version));
    }

    @Override
    public boolean sets() {
        return weight.isPresent();
    }
}
