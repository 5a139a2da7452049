// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A change of some instances, which the registry judges as a whole.
 *
 * @hidden
 */
@Internal
public record InstanceChange(List<InstanceId> ids, Action action, ChangeOptions options) {
    public static final int IDS_MAX = 100_000;

    /** What happens to each instance. */
    public sealed interface Action {
        /** Returns true if an instance that registered with this weight gets no calls afterwards. */
        boolean withdraws(int ownWeight);

        /** Returns false if the action withdraws no instance, and so needs no check. */
        default boolean mayWithdraw() {
            return withdraws(0);
        }
    }

    /** Overrides the status. */
    public record SetStatus(InstanceStatus status, Optional<String> reason) implements Action {
        @Override
        public boolean withdraws(int ownWeight) {
            return status != InstanceStatus.UP;
        }
    }

    /** Overrides the weight, or clears the override if no weight is given. */
    public record SetWeight(OptionalInt weight, Optional<String> reason) implements Action {
        public SetWeight {
            if (weight.orElse(0) < 0 || weight.orElse(0) > Instance.WEIGHT_MAX) {
                throw new InvalidArgument(
                        "weight", "must be between 0 and " + Instance.WEIGHT_MAX + ", got " + weight.getAsInt());
            }
        }

        @Override
        public boolean withdraws(int ownWeight) {
            return weight.orElse(ownWeight) == 0;
        }
    }

    /** Removes the registration of a generation, or the current one if the generation is 0. */
    public record Deregister(long generation) implements Action {
        @Override
        public boolean withdraws(int ownWeight) {
            return true;
        }
    }

    /** @throws InvalidArgument if the ids are none or too many, or the options ask for no check */
    public InstanceChange {
        if (ids.isEmpty() || ids.size() > IDS_MAX) {
            throw new InvalidArgument("instanceIds", "must have between 1 and " + IDS_MAX + " ids, got " + ids.size());
        }
        if (!options.ifSafe() && !options.dryRun()) {
            throw new InvalidArgument("ifSafe", "must be true for the callers to be checked, unless dryRun is set");
        }
        ids = ids.stream().distinct().toList();
    }
}
