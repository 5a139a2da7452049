// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.thrift;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.InstancesPage;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.Selector;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Where;
import io.tagbahn.rpc.RpcService;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.edge.ThriftMethods;
import io.tagbahn.server.edge.WireQueries;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.listing.RegistrationsPage;
import io.tagbahn.server.protocol.IsolationMarking;
import io.tagbahn.server.service.lookup.CallersService;
import io.tagbahn.server.service.lookup.RegistrationsService;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.ListInstancesQuery;
import io.tagbahn.thrift.WatchTarget;
import io.tagbahn.thrift.WithdrawnQuery;
import io.tagbahn.wire.WireCallers;
import io.tagbahn.wire.WireInstance;
import io.tagbahn.wire.WireInventory;
import io.tagbahn.wire.WireOverrides;
import io.tagbahn.wire.WireQuery;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;

/** The Thrift methods that list services and instances with their health, and their callers. */
final class InventoryEdge {

    private InventoryEdge() {}

    static RpcService serviceOf(RegistrationsService registrations, CallersService callers, ThriftAdmission admission) {
        ThriftMethods service = new ThriftMethods();
        service.method(
                "listServices",
                Discovery.listServices_args::new,
                Discovery.listServices_result::new,
                Discovery.listServices_result::setSuccess,
                (arguments, call) -> registrations
                        .services(
                                WireInventory.fromWire(arguments.getQuery()),
                                marking(arguments.getQuery().isIgnoreIsolation()),
                                admission.admit(arguments.getQuery().getContext(), call))
                        .thenApply(WireInventory::toWire));
        service.method(
                "listInstances",
                Discovery.listInstances_args::new,
                Discovery.listInstances_result::new,
                Discovery.listInstances_result::setSuccess,
                (arguments, call) -> instances(
                                registrations,
                                arguments.getQuery(),
                                admission.admit(arguments.getQuery().getContext(), call))
                        .thenApply(WireInventory::toWire));
        service.method(
                "listOverrides",
                Discovery.listOverrides_args::new,
                Discovery.listOverrides_result::new,
                Discovery.listOverrides_result::setSuccess,
                (arguments, call) -> registrations
                        .overrides(
                                Optional.ofNullable(arguments.getQuery().getServiceName()),
                                Optional.ofNullable(arguments.getQuery().getCursor()),
                                admission.admit(arguments.getQuery().getContext(), call))
                        .thenApply(WireOverrides::toWire));
        service.method(
                "findWithdrawn",
                Discovery.findWithdrawn_args::new,
                Discovery.findWithdrawn_result::new,
                Discovery.findWithdrawn_result::setSuccess,
                (arguments, call) -> withdrawn(
                                registrations,
                                arguments.getQuery(),
                                admission.admit(arguments.getQuery().getContext(), call))
                        .thenApply(ids -> ids.stream().map(InstanceId::value).toList()));
        service.method(
                "listCallers",
                Discovery.listCallers_args::new,
                Discovery.listCallers_result::new,
                Discovery.listCallers_result::setSuccess,
                (arguments, call) -> callers.list(
                                WireCallers.fromWire(arguments.getQuery()),
                                admission.admit(arguments.getQuery().getContext(), call))
                        .thenApply(WireCallers::toWire));
        service.method(
                "reportSelection",
                Discovery.reportSelection_args::new,
                Discovery.reportSelection_result::new,
                Discovery.reportSelection_result::setSuccess,
                (arguments, call) -> callers.report(
                        WireQueries.fromWire(arguments.getQuery()),
                        admission.admit(arguments.getQuery().getContext(), call)));
        return service.build();
    }

    private static CompletionStage<InstancesPage> instances(
            RegistrationsService registrations, ListInstancesQuery query, CallContext context) {
        OptionalInt limit = query.isSetLimit() ? OptionalInt.of(query.getLimit()) : OptionalInt.empty();
        InstanceSelector selector = WireInventory.fromWire(query.getSelection());
        if (query.isSetInstanceIds()
                && (query.isSetLimit() || query.isSetCursor() || !selector.equals(InstanceSelector.ALL))) {
            throw new InvalidArgument("instanceIds", "cannot be combined with a selection, a limit or a cursor");
        }
        CompletionStage<RegistrationsPage> found = query.isSetInstanceIds()
                ? registrations.find(query.getInstanceIds(), context)
                : registrations.search(
                        selector,
                        Optional.ofNullable(query.getCursor()),
                        limit,
                        marking(query.isIgnoreIsolation()),
                        context);
        return found.thenApply(page -> new InstancesPage(
                page.registrations().stream().map(InventoryEdge::listed).toList(),
                page.nextCursor(),
                page.degradedReason()));
    }

    private static ListedInstance listed(RegistrationView registration) {
        return new ListedInstance(
                registration.effective(),
                registration.tags(),
                registration.health().isConfirmedFailure(),
                registration.failing().or(registration::operatorReason),
                registration.generation(),
                registration
                        .operatorStatus()
                        .map(status -> new ListedInstance.OverrideInfo(
                                status,
                                registration.operatorReason(),
                                registration.overriddenBy(),
                                registration.overriddenAt())),
                registration.failingSince(),
                Optional.of(registration.lease()),
                registration.weightInfo());
    }

    private static CompletionStage<List<InstanceId>> withdrawn(
            RegistrationsService registrations, WithdrawnQuery query, CallContext context) {
        if (query.isSetRefused()) {
            return registrations.displaced(
                    WireInstance.fromWire(query.getRefused()), query.getRefusedMillisAgo(), context);
        }
        Map<String, String> listedUnder = query.isSetListedUnder() ? query.getListedUnder() : Map.of();
        listedUnder.values().forEach(tag -> Tag.parseAll("listedUnder", List.of(tag)));
        return registrations.withdrawn(
                query.getInstanceIds(),
                Optional.of(query).filter(WithdrawnQuery::isSetIgnoreChecks).map(WithdrawnQuery::isIgnoreChecks),
                Optional.ofNullable(query.getTarget()).map(InventoryEdge::fromWire),
                listedUnder,
                context);
    }

    private static RecordedQuery fromWire(WatchTarget target) {
        if (target.isSetServiceTags()) {
            List<String> entries = Tag.parseAll("target.serviceTags", target.getServiceTags()).stream()
                    .map(Tag::spelling)
                    .toList();
            return new RecordedQuery.Entries(entries, Where.NONE);
        } else if (target.isSetSemantic()) {
            return new RecordedQuery.Semantic(WireQueries.fromWire(target.getSemantic()), Selector.NONE);
        } else if (target.isSetQuery()) {
            return new RecordedQuery.Compound(WireQuery.fromWire(target.getQuery()));
        }
        throw new InvalidArgument("target", "must set one of serviceTags, semantic and query");
    }

    private static IsolationMarking marking(boolean ignoresIsolation) {
        return ignoresIsolation ? IsolationMarking.IGNORED : IsolationMarking.MARKED;
    }
}
