// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import io.tagbahn.model.Host;
import io.tagbahn.model.ServiceSummary;
import io.tagbahn.server.protocol.CountPage;
import io.tagbahn.server.protocol.GroupCount;
import io.tagbahn.server.protocol.Grouping;
import io.tagbahn.server.protocol.HashCodes;
import io.tagbahn.server.protocol.InstanceGroup;
import io.tagbahn.server.protocol.RecordFilter;
import io.tagbahn.thrift.peer.Caller;
import io.tagbahn.thrift.peer.ServiceCounts;
import io.tagbahn.wire.WireInventory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Converts the filters, groupings and counts of scans to and from their Thrift types. */
final class WireScans {

    private WireScans() {}

    static io.tagbahn.thrift.peer.RecordFilter toWire(RecordFilter filter) {
        return new io.tagbahn.thrift.peer.RecordFilter(
                        filter.ids().toList(),
                        filter.services().toList(),
                        filter.entries().toList(),
                        filter.classes().toList(),
                        filter.terms().toList())
                .setAddresses(filter.addresses().toList());
    }

    static Optional<RecordFilter> filter(Caller request) {
        return Optional.ofNullable(request.getFilter())
                .map(wire -> new RecordFilter(
                        new HashCodes(wire.getIds()),
                        new HashCodes(wire.getServices()),
                        new HashCodes(wire.getEntries()),
                        new HashCodes(wire.getClasses()),
                        new HashCodes(wire.getTerms()),
                        new HashCodes(wire.isSetAddresses() ? wire.getAddresses() : List.of())));
    }

    /** Returns empty for counts by service, which are the default. */
    static Optional<io.tagbahn.thrift.peer.Grouping> toWire(Grouping grouping) {
        if (grouping.kind() == Grouping.Kind.SERVICE) {
            return Optional.empty();
        }
        var wire = new io.tagbahn.thrift.peer.Grouping(grouping.kind().name());
        grouping.hashes().map(HashCodes::toList).ifPresent(wire::setHashes);
        return Optional.of(wire);
    }

    /** A grouping of a later release is ignored. The response then has no groups, which tells that release. */
    static Grouping grouping(Caller request) {
        return Optional.ofNullable(request.getGrouping())
                .flatMap(wire -> Stream.of(Grouping.Kind.values())
                        .filter(kind -> kind.name().equals(wire.getKind()))
                        .findFirst()
                        .map(kind -> new Grouping(
                                kind, Optional.ofNullable(wire.getHashes()).map(HashCodes::new))))
                .orElse(Grouping.BY_SERVICE);
    }

    static ServiceCounts toWire(CountPage page, Grouping grouping) {
        ServiceCounts wire = new ServiceCounts(WirePeer.toWire(page.node()), new ArrayList<>());
        if (grouping.kind() != Grouping.Kind.SERVICE) {
            wire.setGroups(new ArrayList<>());
        }
        page.groups().forEach((group, count) -> {
            wire.addToServices(WireInventory.toWire(new ServiceSummary(group.service(), count.counts())));
            if (wire.isSetGroups()) {
                var shared = new io.tagbahn.thrift.peer.InstanceGroup(group.tags(), group.classes());
                group.host().map(Host::toString).ifPresent(shared::setHost);
                group.importName().ifPresent(name -> shared.setImportName(name).setAgeMillis(count.ageMillis()));
                wire.addToGroups(shared);
            }
        });
        page.nextBucket().ifPresent(wire::setNextBucket);
        return wire;
    }

    static CountPage fromWire(ServiceCounts wire) {
        Map<InstanceGroup, GroupCount> groups = new HashMap<>();
        for (int i = 0; i < wire.getServicesSize(); i++) {
            ServiceSummary service = WireInventory.fromWire(wire.getServices().get(i));
            var shared = wire.isSetGroups()
                    ? wire.getGroups().get(i)
                    : new io.tagbahn.thrift.peer.InstanceGroup(List.of(), List.of());
            groups.put(
                    new InstanceGroup(
                            service.name(),
                            Optional.ofNullable(shared.getHost()).map(Host::parse),
                            shared.getTags(),
                            shared.getClasses(),
                            Optional.ofNullable(shared.getImportName())),
                    new GroupCount(service.counts(), shared.getAgeMillis()));
        }
        return new CountPage(
                WirePeer.fromWire(wire.getNode()),
                groups,
                wire.isSetNextBucket() ? OptionalInt.of(wire.getNextBucket()) : OptionalInt.empty());
    }
}
