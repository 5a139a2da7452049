// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.wire;

import io.tagbahn.model.AdminState;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Page;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.thrift.PageQuery;
import io.tagbahn.thrift.PersistentListing;
import io.tagbahn.thrift.RegisterQuery;
import io.tagbahn.thrift.StatusQuery;
import io.tagbahn.thrift.WeightQuery;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Maps the pages of a backup to and from their Thrift types. */
public final class WireBackup {

    private WireBackup() {}

    public static PageQuery query(Optional<String> cursor, CallContext context) {
        PageQuery wire = new PageQuery().setContext(WireContext.toWire(context));
        cursor.ifPresent(wire::setCursor);
        return wire;
    }

    public static PersistentListing listing(Page<List<RegisterRequest>> page, PageQuery query) {
        PersistentListing wire = new PersistentListing(
                page.content().stream().map(WireLease::toWire).toList());
        if (!query.isWithGenerations()) {
            wire.getRegistrations().forEach(RegisterQuery::unsetGeneration);
        }
        page.nextCursor().ifPresent(wire::setNextCursor);
        return wire;
    }

    public static Page<List<RegisterRequest>> fromWire(PersistentListing wire) {
        return new Page<>(
                wire.getRegistrations().stream().map(WireLease::fromWire).toList(),
                Optional.ofNullable(wire.getNextCursor()));
    }

    public static io.tagbahn.thrift.AdminState toWire(Page<AdminState> page) {
        List<StatusQuery> overrides = page.content().overrides().stream()
                .map(override -> new StatusQuery(override.id().value(), WireInstance.toWire(override.status()))
                        .setReason(override.reason()))
                .toList();
        var wire = new io.tagbahn.thrift.AdminState(page.content().tokens(), overrides);
        for (AdminState.OverriddenWeight override : page.content().weights()) {
            wire.addToWeights(new WeightQuery(override.id().value())
                    .setWeight(override.weight())
                    .setReason(override.reason()));
        }
        page.content().services().forEach((id, service) -> wire.putToServiceNames(id.value(), service.value()));
        page.nextCursor().ifPresent(wire::setNextCursor);
        return wire;
    }

    /** @throws InvalidArgument if an instance id is invalid or a weight is missing */
    public static Page<AdminState> fromWire(io.tagbahn.thrift.AdminState wire) {
        List<AdminState.OverriddenStatus> overrides = wire.getOverrides().stream()
                .map(query -> new AdminState.OverriddenStatus(
                        new InstanceId(query.getInstanceId()),
                        WireInstance.fromWire(query.getStatus()),
                        query.isSetReason() ? query.getReason() : ""))
                .toList();
        List<AdminState.OverriddenWeight> weights = wire.isSetWeights()
                ? wire.getWeights().stream().map(WireBackup::fromWire).toList()
                : List.of();
        Map<InstanceId, ServiceName> services = new HashMap<>();
        if (wire.isSetServiceNames()) {
            wire.getServiceNames().forEach((id, name) -> services.put(new InstanceId(id), new ServiceName(name)));
        }
        return new Page<>(
                new AdminState(wire.getTokens(), overrides, weights, services),
                Optional.ofNullable(wire.getNextCursor()));
    }

    private static AdminState.OverriddenWeight fromWire(WeightQuery wire) {
        if (!wire.isSetWeight()) {
            throw new InvalidArgument("weights", "each item needs a weight; to clear an override, call setWeight");
        }
        return new AdminState.OverriddenWeight(
                new InstanceId(wire.getInstanceId()), wire.getWeight(), wire.isSetReason() ? wire.getReason() : "");
    }
}
