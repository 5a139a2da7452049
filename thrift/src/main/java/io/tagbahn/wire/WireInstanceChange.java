// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.wire;

import io.tagbahn.model.ChangeOptions;
import io.tagbahn.model.ChangeVerdict;
import io.tagbahn.model.InstanceChange;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.thrift.ChangeDoubt;
import io.tagbahn.thrift.ChangeInstancesQuery;
import io.tagbahn.thrift.ChangeInstancesResult;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** Maps a conditional change of instances, and its verdict, to and from their Thrift types. */
public final class WireInstanceChange {
    private WireInstanceChange() {}

    public static ChangeInstancesQuery toWire(InstanceChange change) {
        ChangeOptions options = change.options();
        ChangeInstancesQuery wire = new ChangeInstancesQuery(
                        change.ids().stream().map(InstanceId::value).toList())
                .setDryRun(options.dryRun())
                .setIgnoreCallers(List.copyOf(options.ignoredCallers()))
                .setAllowIncomplete(options.allowIncomplete());
        options.callersSince().ifPresent(period -> wire.setCallersSinceMillis(period.toMillis()));
        if (change.action() instanceof InstanceChange.SetStatus override) {
            wire.setStatus(WireInstance.toWire(override.status()));
            override.reason().ifPresent(wire::setReason);
        } else if (change.action() instanceof InstanceChange.SetWeight override) {
            override.weight().ifPresentOrElse(wire::setWeight, () -> wire.setClearWeight(true));
            override.reason().ifPresent(wire::setReason);
        } else if (change.action().equals(new InstanceChange.Deregister(0))) {
            wire.setDeregister(true);
        } else {
            throw new IllegalArgumentException("changeInstances takes no generation: " + change.action());
        }
        return wire;
    }

    public static InstanceChange fromWire(ChangeInstancesQuery wire) {
        return new InstanceChange(
                wire.getInstanceIds().stream().map(InstanceId::new).toList(),
                action(wire),
                new ChangeOptions(
                        wire.isDryRun(),
                        true,
                        wire.isSetCallersSinceMillis()
                                ? Optional.of(Duration.ofMillis(wire.getCallersSinceMillis()))
                                : Optional.empty(),
                        wire.isSetIgnoreCallers() ? Set.copyOf(wire.getIgnoreCallers()) : Set.of(),
                        wire.isAllowIncomplete()));
    }

    private static InstanceChange.Action action(ChangeInstancesQuery wire) {
        List<Boolean> actions =
                List.of(wire.isSetStatus(), wire.isSetWeight(), wire.isClearWeight(), wire.isDeregister());
        if (Collections.frequency(actions, true) != 1) {
            throw new InvalidArgument("query", "must have exactly one of status, weight, clearWeight and deregister");
        }
        Optional<String> reason = Optional.ofNullable(wire.getReason());
        if (wire.isDeregister()) {
            if (reason.isPresent()) {
                throw new InvalidArgument("reason", "cannot be combined with deregister");
            }
            return new InstanceChange.Deregister(0);
        }
        return wire.isSetStatus()
                ? new InstanceChange.SetStatus(WireInstance.fromWire(wire.getStatus()), reason)
                : new InstanceChange.SetWeight(
                        wire.isSetWeight() ? OptionalInt.of(wire.getWeight()) : OptionalInt.empty(), reason);
    }

    public static ChangeInstancesResult toWire(ChangeVerdict verdict) {
        return new ChangeInstancesResult(
                verdict.strandedCallers().stream().map(WireCallers::toWire).toList(),
                verdict.doubts().stream()
                        .map(doubt -> new ChangeDoubt(doubt.summary())
                                .setCaller(doubt.caller().orElse(null)))
                        .toList(),
                verdict.omitted(),
                verdict.changed().stream().map(InstanceId::value).toList());
    }

    public static ChangeVerdict fromWire(ChangeInstancesResult wire) {
        return new ChangeVerdict(
                wire.getStrandedCallers().stream().map(WireCallers::fromWire).toList(),
                wire.getDoubts().stream()
                        .map(doubt ->
                                new ChangeVerdict.Doubt(doubt.getSummary(), Optional.ofNullable(doubt.getCaller())))
                        .toList(),
                wire.getOmitted(),
                wire.getChangedIds().stream().map(InstanceId::new).toList());
    }
}
