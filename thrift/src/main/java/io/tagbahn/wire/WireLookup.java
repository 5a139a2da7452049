// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.wire;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Lookup;
import io.tagbahn.thrift.ExplainQuery;
import io.tagbahn.thrift.ExplainTarget;
import java.util.Optional;

/** Maps the request for an explanation to and from its Thrift type. */
public final class WireLookup {

    private WireLookup() {}

    public static ExplainQuery toWire(Lookup lookup, Optional<ServiceName> service) {
        ExplainQuery wire = new ExplainQuery(toWire(lookup));
        service.ifPresent(name -> wire.setWhy(name.value()));
        return wire;
    }

    private static ExplainTarget toWire(Lookup lookup) {
        return switch (lookup) {
            case Lookup.ByName byName ->
                ExplainTarget.serviceName(byName.service().value());
            case Lookup.ByTags byTags ->
                ExplainTarget.serviceTags(
                        byTags.tags().stream().map(Tag::spelling).toList());
            case Lookup.ByPattern byPattern -> ExplainTarget.semantic(WireSemantics.toWire(byPattern.query()));
            default -> ExplainTarget.query(WireQuery.toWire(((Lookup.ByQuery) lookup).query()));
        };
    }

    /** @throws InvalidArgument if the target is missing or invalid */
    public static Lookup lookup(ExplainQuery wire) {
        ExplainTarget target = wire.getTarget();
        if (target.isSetServiceName()) {
            return new Lookup.ByName(serviceName("target.serviceName", target.getServiceName()));
        } else if (target.isSetServiceTags()) {
            return new Lookup.ByTags(Tag.parseAll("serviceTags", target.getServiceTags()));
        } else if (target.isSetSemantic()) {
            return new Lookup.ByPattern(WireSemantics.fromWire(target.getSemantic()));
        } else if (target.isSetQuery()) {
            return new Lookup.ByQuery(WireQuery.fromWire(target.getQuery()));
        }
        throw new InvalidArgument("target", "must have serviceName, serviceTags, semantic or query");
    }

    /** @throws InvalidArgument if {@code why} is not a service name */
    public static Optional<ServiceName> service(ExplainQuery wire) {
        return Optional.ofNullable(wire.getWhy()).map(name -> serviceName("why", name));
    }

    private static ServiceName serviceName(String field, String text) {
        try {
            return new ServiceName(text);
        } catch (InvalidServiceName e) {
            throw new InvalidArgument(field, "is not a service name: " + e.getMessage());
        }
    }
}
