// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.wire;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.ListedOverride;
import io.tagbahn.model.Page;
import io.tagbahn.thrift.InstanceOverride;
import io.tagbahn.thrift.ListOverridesResult;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Maps the listing of overrides to and from its Thrift types. */
public final class WireOverrides {

    private WireOverrides() {}

    public static ListOverridesResult toWire(Page<List<ListedOverride>> page) {
        return new ListOverridesResult(
                        page.content().stream().map(WireOverrides::toWire).toList())
                .setNextCursor(page.nextCursor().orElse(null));
    }

    private static InstanceOverride toWire(ListedOverride override) {
        InstanceOverride wire = new InstanceOverride(override.id().value(), override.registered());
        override.service().ifPresent(wire::setServiceName);
        override.status().map(WireInstance::toWire).ifPresent(wire::setStatus);
        override.weight().ifPresent(wire::setWeight);
        override.reason().ifPresent(wire::setReason);
        return wire;
    }

    public static Page<List<ListedOverride>> fromWire(ListOverridesResult wire) {
        return new Page<>(
                wire.getOverrides().stream().map(WireOverrides::fromWire).toList(),
                Optional.ofNullable(wire.getNextCursor()));
    }

    private static ListedOverride fromWire(InstanceOverride wire) {
        return new ListedOverride(
                new InstanceId(wire.getInstanceId()),
                Optional.ofNullable(wire.getServiceName()),
                Optional.ofNullable(wire.getStatus()).map(WireInstance::fromWire),
                wire.isSetWeight() ? OptionalInt.of(wire.getWeight()) : OptionalInt.empty(),
                Optional.ofNullable(wire.getReason()),
                wire.isRegistered());
    }
}
