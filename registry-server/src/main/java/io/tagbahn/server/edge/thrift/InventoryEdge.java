// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.thrift;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.InstancesPage;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.rpc.RpcService;
import io.tagbahn.server.edge.ThriftMethods;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.listing.RegistrationsPage;
import io.tagbahn.server.service.lookup.CallersService;
import io.tagbahn.server.service.lookup.RegistrationsService;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.ListInstancesQuery;
import io.tagbahn.thrift.WithdrawnQuery;
import io.tagbahn.wire.WireCallers;
import io.tagbahn.wire.WireInventory;
import io.tagbahn.wire.WireOverrides;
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
                (arguments, call) -> registrations
                        .withdrawn(
                                arguments.getQuery().getInstanceIds(),
                                Optional.of(arguments.getQuery())
                                        .filter(WithdrawnQuery::isSetIgnoreChecks)
                                        .map(WithdrawnQuery::isIgnoreChecks),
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
                        WireCallers.fromWire(arguments.getQuery()),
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
                : registrations.search(selector, Optional.ofNullable(query.getCursor()), limit, context);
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
}
