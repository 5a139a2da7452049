// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.wire;

import io.tagbahn.model.InstanceCounts;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.InstancesPage;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.Loss;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.ServiceSummary;
import io.tagbahn.model.ServicesPage;
import io.tagbahn.model.ServicesQuery;
import io.tagbahn.thrift.HealthCounts;
import io.tagbahn.thrift.InstanceInfo;
import io.tagbahn.thrift.InstanceSelection;
import io.tagbahn.thrift.ListInstancesResult;
import io.tagbahn.thrift.ListServicesQuery;
import io.tagbahn.thrift.ListServicesResult;
import io.tagbahn.thrift.LossInfo;
import io.tagbahn.thrift.OverrideInfo;
import io.tagbahn.thrift.ServiceInfo;
import io.tagbahn.thrift.WeightInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** Maps the listings of services and instances to and from their Thrift types. */
public final class WireInventory {

    private WireInventory() {}

    public static ListServicesQuery toWire(ServicesQuery query) {
        ListServicesQuery wire =
                new ListServicesQuery().setSearch(query.search()).setSort(query.sort());
        query.limit().ifPresent(wire::setLimit);
        query.cursor().ifPresent(wire::setCursor);
        return wire;
    }

    public static ServicesQuery fromWire(ListServicesQuery wire) {
        return new ServicesQuery(
                wire.isSetSearch() ? wire.getSearch() : ServicesQuery.ALL.search(),
                wire.isSetSort() ? wire.getSort() : ServicesQuery.ALL.sort(),
                wire.isSetLimit() ? OptionalInt.of(wire.getLimit()) : OptionalInt.empty(),
                Optional.ofNullable(wire.getCursor()));
    }

    public static ListServicesResult toWire(ServicesPage page) {
        return new ListServicesResult(
                        page.services().stream().map(WireInventory::toWire).toList(),
                        page.total(),
                        toWire(page.counts()))
                .setNextCursor(page.nextCursor().orElse(null))
                .setDegraded(page.degraded())
                .setDegradedReason(WireDiscovery.toWire(page.degradedReason()));
    }

    public static ServicesPage fromWire(ListServicesResult wire) {
        return new ServicesPage(
                wire.getServices().stream().map(WireInventory::fromWire).toList(),
                wire.getTotal(),
                fromWire(wire.getCounts()),
                Optional.ofNullable(wire.getNextCursor()),
                WireDiscovery.fromWire(wire.isDegraded(), wire.getDegradedReason()));
    }

    public static ServiceInfo toWire(ServiceSummary service) {
        ServiceInfo wire = new ServiceInfo(service.name(), toWire(service.counts()));
        service.lost().ifPresent(loss -> wire.setLost(new LossInfo(loss.at().toEpochMilli(), loss.cause())));
        return wire;
    }

    public static ServiceSummary fromWire(ServiceInfo wire) {
        return new ServiceSummary(
                wire.getName(),
                fromWire(wire.getCounts()),
                Optional.ofNullable(wire.getLost())
                        .map(lost -> new Loss(Instant.ofEpochMilli(lost.getAtMillis()), lost.getCause())));
    }

    private static HealthCounts toWire(InstanceCounts counts) {
        HealthCounts wire = new HealthCounts(counts.up(), counts.failing(), counts.draining(), counts.outOfService());
        return counts.zeroWeight() == 0 ? wire : wire.setZeroWeight(counts.zeroWeight());
    }

    private static InstanceCounts fromWire(HealthCounts wire) {
        return new InstanceCounts(
                wire.getUp(), wire.getFailing(), wire.getDraining(), wire.getOutOfService(), wire.getZeroWeight());
    }

    public static InstanceSelection toWire(InstanceSelector selector) {
        InstanceSelection wire = new InstanceSelection().setFailingOnly(selector.failingOnly());
        selector.service().map(ServiceName::value).ifPresent(wire::setServiceName);
        selector.status().map(WireInstance::toWire).ifPresent(wire::setStatus);
        return wire;
    }

    public static InstanceSelector fromWire(@Nullable InstanceSelection wire) {
        if (wire == null) {
            return InstanceSelector.ALL;
        }
        return new InstanceSelector(
                Optional.ofNullable(wire.getServiceName()).map(ServiceName::new),
                Optional.ofNullable(wire.getStatus()).map(WireInstance::fromWire),
                wire.isFailingOnly());
    }

    public static ListInstancesResult toWire(InstancesPage page) {
        return new ListInstancesResult(
                        page.instances().stream().map(WireInventory::toWire).toList())
                .setNextCursor(page.nextCursor().orElse(null))
                .setDegraded(page.degraded())
                .setDegradedReason(WireDiscovery.toWire(page.degradedReason()));
    }

    public static InstancesPage fromWire(ListInstancesResult wire) {
        return new InstancesPage(
                wire.getInstances().stream().map(WireInventory::fromWire).toList(),
                Optional.ofNullable(wire.getNextCursor()),
                WireDiscovery.fromWire(wire.isDegraded(), wire.getDegradedReason()));
    }

    private static InstanceInfo toWire(ListedInstance listed) {
        InstanceInfo wire = new InstanceInfo(WireInstance.toWire(listed.instance()), listed.tags(), listed.failing())
                .setReason(listed.reason().orElse(null))
                .setGeneration(listed.generation());
        listed.statusOverride().ifPresent(override -> wire.setStatusOverride(toWire(override)));
        listed.weightOverride().ifPresent(override -> wire.setWeightOverride(toWire(override)));
        listed.failingSince().ifPresent(since -> wire.setFailingSinceMillis(since.toEpochMilli()));
        listed.lease().ifPresent(lease -> wire.setLeaseMillis(lease.toMillis()));
        return wire;
    }

    private static OverrideInfo toWire(ListedInstance.OverrideInfo override) {
        OverrideInfo wire = new OverrideInfo(WireInstance.toWire(override.status()))
                .setReason(override.reason().orElse(null))
                .setChangedBy(override.changedBy().orElse(null));
        override.changedAt().ifPresent(at -> wire.setChangedAtMillis(at.toEpochMilli()));
        return wire;
    }

    private static WeightInfo toWire(ListedInstance.WeightInfo override) {
        WeightInfo wire = new WeightInfo(override.ownWeight())
                .setReason(override.reason().orElse(null))
                .setChangedBy(override.changedBy().orElse(null));
        override.changedAt().ifPresent(at -> wire.setChangedAtMillis(at.toEpochMilli()));
        return wire;
    }

    private static ListedInstance.WeightInfo fromWire(WeightInfo wire) {
        return new ListedInstance.WeightInfo(
                wire.getOwnWeight(),
                Optional.ofNullable(wire.getReason()),
                Optional.ofNullable(wire.getChangedBy()),
                Optional.of(Instant.ofEpochMilli(wire.getChangedAtMillis())).filter(at -> wire.isSetChangedAtMillis()));
    }

    private static ListedInstance.OverrideInfo fromWire(OverrideInfo wire) {
        return new ListedInstance.OverrideInfo(
                WireInstance.fromWire(wire.getStatus()),
                Optional.ofNullable(wire.getReason()),
                Optional.ofNullable(wire.getChangedBy()),
                Optional.of(Instant.ofEpochMilli(wire.getChangedAtMillis())).filter(at -> wire.isSetChangedAtMillis()));
    }

    private static ListedInstance fromWire(InstanceInfo wire) {
        return new ListedInstance(
                WireInstance.fromWire(wire.getInstance()),
                wire.getTags(),
                wire.isFailing(),
                Optional.ofNullable(wire.getReason()),
                wire.getGeneration(),
                Optional.ofNullable(wire.getStatusOverride()).map(WireInventory::fromWire),
                Optional.of(Instant.ofEpochMilli(wire.getFailingSinceMillis()))
                        .filter(since -> wire.isSetFailingSinceMillis()),
                Optional.of(Duration.ofMillis(wire.getLeaseMillis())).filter(lease -> wire.isSetLeaseMillis()),
                Optional.ofNullable(wire.getWeightOverride()).map(WireInventory::fromWire));
    }
}
