// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.wire;

import io.tagbahn.model.CallerList;
import io.tagbahn.model.CallerRow;
import io.tagbahn.model.CallersQuery;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.thrift.CallerInfo;
import io.tagbahn.thrift.CallersResult;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Maps the listing of callers to and from the Thrift types. */
public final class WireCallers {

    private WireCallers() {}

    public static io.tagbahn.thrift.CallersQuery toWire(CallersQuery query) {
        var wire = new io.tagbahn.thrift.CallersQuery()
                .setUnmet(query.unmet())
                .setWithoutInstances(
                        query.without().stream().map(InstanceId::value).toList())
                .setLimit(query.limit());
        query.service().ifPresent(wire::setServiceName);
        query.concept().ifPresent(wire::setConceptName);
        query.sinceMillis().ifPresent(wire::setSinceMillis);
        return wire;
    }

    public static CallersQuery fromWire(io.tagbahn.thrift.CallersQuery wire) {
        return new CallersQuery(
                Optional.ofNullable(wire.getServiceName()),
                Optional.ofNullable(wire.getConceptName()),
                wire.isSetSinceMillis() ? OptionalLong.of(wire.getSinceMillis()) : OptionalLong.empty(),
                wire.isUnmet(),
                wire.isSetWithoutInstances()
                        ? wire.getWithoutInstances().stream()
                                .map(InstanceId::new)
                                .toList()
                        : List.of(),
                wire.isSetLimit() ? wire.getLimit() : CallersQuery.LIMIT_DEFAULT);
    }

    public static CallersResult toWire(CallerList list) {
        return new CallersResult(
                list.callers().stream().map(WireCallers::toWire).toList(),
                list.total(),
                list.knownSinceMillis(),
                list.incomplete());
    }

    public static CallerList fromWire(CallersResult wire) {
        return new CallerList(
                wire.getCallers().stream().map(WireCallers::fromWire).toList(),
                wire.getTotal(),
                wire.getKnownSinceMillis(),
                wire.getIncomplete());
    }

    static CallerInfo toWire(CallerRow row) {
        return new CallerInfo(
                        row.caller(),
                        row.namespace().name(),
                        row.api(),
                        row.query(),
                        row.services(),
                        row.unavailableServices(),
                        row.servicesOmitted(),
                        row.lastSeenMillis(),
                        row.watching(),
                        row.unmet(),
                        row.interactive())
                .setMonitor(row.monitor())
                .setInfers(row.infers());
    }

    static CallerRow fromWire(CallerInfo wire) {
        return new CallerRow(
                wire.getCaller(),
                new Namespace(wire.getNs()),
                wire.getApi(),
                wire.getQuery(),
                wire.getServices(),
                wire.getUnavailableServices(),
                wire.getServicesOmitted(),
                wire.getLastSeenMillis(),
                wire.isWatching(),
                wire.isUnmet(),
                wire.isInteractive(),
                wire.isMonitor(),
                wire.isInfers(),
                List.of());
    }
}
