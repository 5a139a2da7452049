// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.thrift;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.NodeReport;
import io.tagbahn.rpc.PingPace;
import io.tagbahn.rpc.RpcCall;
import io.tagbahn.rpc.RpcService;
import io.tagbahn.server.edge.ThriftMethods;
import io.tagbahn.server.edge.WireQueries;
import io.tagbahn.server.service.Services;
import io.tagbahn.server.service.lookup.DiscoverResult;
import io.tagbahn.server.service.lookup.DiscoveryService;
import io.tagbahn.server.service.lookup.ExplanationService;
import io.tagbahn.server.service.lookup.NamesQuery;
import io.tagbahn.server.service.lookup.PeersByTag;
import io.tagbahn.server.service.lookup.SelectionService;
import io.tagbahn.server.service.registration.RegistryService;
import io.tagbahn.server.service.registration.SafeChangeService;
import io.tagbahn.server.store.InstanceView;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.DiscoveryResult;
import io.tagbahn.thrift.LeaseGrant;
import io.tagbahn.thrift.RegisterQuery;
import io.tagbahn.thrift.Registry;
import io.tagbahn.thrift.SelectQuery;
import io.tagbahn.thrift.SelectResult;
import io.tagbahn.thrift.SelectedProvider;
import io.tagbahn.thrift.ServiceNamesQuery;
import io.tagbahn.thrift.ServicePeer;
import io.tagbahn.thrift.StatusQuery;
import io.tagbahn.thrift.TagDiscoveryResult;
import io.tagbahn.thrift.WeightQuery;
import io.tagbahn.wire.EncodedServicePeer;
import io.tagbahn.wire.WireCluster;
import io.tagbahn.wire.WireContext;
import io.tagbahn.wire.WireDiscovery;
import io.tagbahn.wire.WireInstance;
import io.tagbahn.wire.WireInstanceChange;
import io.tagbahn.wire.WireLease;
import io.tagbahn.wire.WireQuery;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The public Thrift API. Binds the registration, lookup and cluster methods, and adds those of the other classes here.
 */
public final class ThriftEdge {

    private final RegistryService registry;
    private final DiscoveryService discovery;
    private final ExplanationService explanations;
    private final ThriftAdmission admission;

    private ThriftEdge(Services services, ThriftAdmission admission) {
        this.registry = services.registry();
        this.discovery = services.discovery();
        this.explanations = services.explanations();
        this.admission = admission;
    }

    /** Returns all methods of the public IDL. */
    public static RpcService serviceOf(Services services, SelectionService selections, ThriftAdmission admission) {
        ThriftEdge edge = new ThriftEdge(services, admission);
        ThriftMethods service = new ThriftMethods();
        edge.addWrites(service);
        edge.addReads(service);
        edge.addSelect(service, selections);
        edge.addCluster(service);
        service.all(BackupEdge.serviceOf(services.backup(), admission));
        service.all(NamespaceEdge.serviceOf(services.namespaces(), admission));
        edge.addSafeChanges(service, services.safeChanges());
        service.all(InventoryEdge.serviceOf(services.registrations(), services.callers(), admission));
        return service.all(SemanticEdge.serviceOf(
                        services.queries(), services.ontologies(), services.descriptions(), admission))
                .all(WatchEdge.serviceOf(services.watches(), admission))
                .all(AccessEdge.serviceOf(services.access(), admission))
                .build();
    }

    private void addSafeChanges(ThriftMethods service, SafeChangeService changes) {
        service.method(
                "changeInstances",
                Discovery.changeInstances_args::new,
                Discovery.changeInstances_result::new,
                Discovery.changeInstances_result::setSuccess,
                (arguments, call) -> changes.change(
                                WireInstanceChange.fromWire(arguments.getQuery()),
                                admission.admitWithAddress(arguments.getQuery().getContext(), call))
                        .thenApply(WireInstanceChange::toWire));
    }

    private void addSelect(ThriftMethods service, SelectionService selections) {
        service.method(
                "select",
                Discovery.select_args::new,
                Discovery.select_result::new,
                Discovery.select_result::setSuccess,
                (arguments, call) -> {
                    SelectQuery query = arguments.getQuery();
                    var request = new SelectionService.Request(
                            query.getQuery(),
                            query.isSetValues() ? query.getValues() : Map.of(),
                            query.isWithTies(),
                            Optional.ofNullable(query.getWhy()),
                            /* listsUnselected= */ false);
                    return selections
                            .select(request, admit(query.getContext(), call))
                            .thenApply(ThriftEdge::toWire);
                });
    }

    private static SelectResult toWire(SelectionService.Result found) {
        List<SelectedProvider> providers = found.providers().stream()
                .map(provider -> new SelectedProvider(
                        provider.row(),
                        provider.isBackup(),
                        provider.instances().stream().map(WireInstance::toWire).toList()))
                .toList();
        return new SelectResult(
                        providers,
                        found.diagnostics(),
                        found.explanation(),
                        found.degraded(),
                        found.age().toMillis())
                .setDegradedReason(WireDiscovery.toWire(found.degradedReason()));
    }

    private void addWrites(ThriftMethods service) {
        service.method(
                "register",
                Registry.register_args::new,
                Registry.register_result::new,
                Registry.register_result::setSuccess,
                (arguments, call) -> register(arguments.getQuery(), call));
        service.method(
                "advertise",
                Discovery.advertise_args::new,
                Discovery.advertise_result::new,
                Discovery.advertise_result::setSuccess,
                (arguments, call) -> register(arguments.getQuery(), call));
        service.method(
                "heartbeat",
                Discovery.heartbeat_args::new,
                Discovery.heartbeat_result::new,
                Discovery.heartbeat_result::setSuccess,
                (arguments, call) -> registry.heartbeat(
                                WireLease.fromWire(arguments.getQuery()),
                                admit(arguments.getQuery().getContext(), call))
                        .thenApply(WireLease::toWire));
        service.method(
                "deregister", Discovery.deregister_args::new, Discovery.deregister_result::new, (arguments, call) -> {
                    LeaseRef lease =
                            WireLease.fromWire("lease", arguments.getQuery().getLease());
                    return registry.deregister(
                            lease,
                            admission.admitWithAddress(arguments.getQuery().getContext(), call));
                });
        service.method(
                "setStatus",
                Discovery.setStatus_args::new,
                Discovery.setStatus_result::new,
                (arguments, call) -> setStatus(arguments.getQuery(), call));
        service.method(
                "setWeight",
                Discovery.setWeight_args::new,
                Discovery.setWeight_result::new,
                (arguments, call) -> setWeight(arguments.getQuery(), call));
    }

    private void addReads(ThriftMethods service) {
        service.method(
                "discover",
                Discovery.discover_args::new,
                Discovery.discover_result::new,
                Discovery.discover_result::setSuccess,
                (arguments, call) -> discovery
                        .discover(
                                arguments.getQuery().getServiceName(),
                                admit(arguments.getQuery().getContext(), call))
                        .thenApply(ThriftEdge::toWire));
        service.method(
                "tagDiscover",
                Discovery.tagDiscover_args::new,
                Discovery.tagDiscover_result::new,
                Discovery.tagDiscover_result::setSuccess,
                (arguments, call) -> discovery
                        .tagDiscover(
                                arguments.getQuery().getServiceTags(),
                                admit(arguments.getQuery().getContext(), call))
                        .thenApply(ThriftEdge::toWire));
        service.method(
                "query",
                Discovery.query_args::new,
                Discovery.query_result::new,
                Discovery.query_result::setSuccess,
                (arguments, call) -> explanations
                        .query(
                                WireQuery.fromWire(arguments.getQuery()),
                                Optional.empty(),
                                admit(arguments.getQuery().getContext(), call))
                        .thenApply(WireQuery::toWire));
        service.method(
                "explain",
                Discovery.explain_args::new,
                Discovery.explain_result::new,
                Discovery.explain_result::setSuccess,
                (arguments, call) -> explanations.explain(
                        WireQueries.lookup(arguments.getQuery()),
                        WireQueries.service(arguments.getQuery()),
                        admit(arguments.getQuery().getContext(), call)));
        service.method(
                "serviceNames",
                Discovery.serviceNames_args::new,
                Discovery.serviceNames_result::new,
                Discovery.serviceNames_result::setSuccess,
                (arguments, call) -> discovery
                        .serviceNames(
                                fromWire(arguments.getQuery()),
                                admit(arguments.getQuery().getContext(), call))
                        .thenApply(WireDiscovery::toWire));
    }

    private void addCluster(ThriftMethods service) {
        service.method(
                "members",
                Discovery.members_args::new,
                Discovery.members_result::new,
                Discovery.members_result::setSuccess,
                (arguments, call) -> registry.members(admit(arguments.getContext(), call))
                        .thenApply(members ->
                                members.stream().map(WireCluster::toWire).toList()));
        service.method(
                "owners",
                Discovery.owners_args::new,
                Discovery.owners_result::new,
                Discovery.owners_result::setSuccess,
                (arguments, call) -> registry.owners(arguments.getTag(), admit(arguments.getContext(), call)));
        service.method(
                "status",
                Discovery.status_args::new,
                Discovery.status_result::new,
                Discovery.status_result::setSuccess,
                (arguments, call) ->
                        CompletableFuture.completedFuture(WireCluster.toWire(status(arguments.getContext()))
                                .setPingMillis(PingPace.requestedFor(call.serverConnections())
                                        .toMillis())));
    }

    /** Status is available to every caller in every phase, so an invalid context is treated as absent. */
    private NodeReport status(io.tagbahn.thrift.@Nullable CallContext wire) {
        CallContext context;
        try {
            context = WireContext.fromWire(wire);
        } catch (InvalidArgument e) {
            context = CallContext.NONE;
        }
        return registry.report(context);
    }

    private CompletionStage<LeaseGrant> register(RegisterQuery query, RpcCall call) {
        CallContext context = admit(query.getContext(), call);
        return registry.register(WireLease.fromWire(query), WireLease.registrant(query), context)
                .thenApply(WireLease::toWire);
    }

    private static InstanceId instanceId(String text) {
        try {
            return new InstanceId(text);
        } catch (InvalidArgument e) {
            throw e.at("instanceId");
        }
    }

    private CompletionStage<Void> setWeight(WeightQuery query, RpcCall call) {
        return registry.setWeight(
                instanceId(query.getInstanceId()),
                query.isSetWeight() ? OptionalInt.of(query.getWeight()) : OptionalInt.empty(),
                Optional.ofNullable(query.getReason()),
                admission.admitWithAddress(query.getContext(), call));
    }

    private CompletionStage<Void> setStatus(StatusQuery query, RpcCall call) {
        return registry.setStatus(
                instanceId(query.getInstanceId()),
                WireInstance.fromWire(query.getStatus()),
                Optional.ofNullable(query.getReason()),
                admission.admitWithAddress(query.getContext(), call));
    }

    private CallContext admit(io.tagbahn.thrift.@Nullable CallContext wire, RpcCall call) {
        return admission.admit(wire, call);
    }

    private static NamesQuery fromWire(ServiceNamesQuery query) {
        return new NamesQuery(
                query.isSetPrefix() ? query.getPrefix() : "",
                query.isSetLimit() ? OptionalInt.of(query.getLimit()) : OptionalInt.empty(),
                Optional.ofNullable(query.getCursor()));
    }

    private static DiscoveryResult toWire(DiscoverResult found) {
        DiscoveryResult result = new DiscoveryResult(peers(found.peers()));
        if (found.degraded()) {
            result.setDegraded(true).setDegradedReason(WireDiscovery.toWire(found.degradedReason()));
        }
        return result;
    }

    static TagDiscoveryResult toWire(PeersByTag found) {
        Map<String, List<ServicePeer>> peers = new HashMap<>(2 * found.peers().size());
        found.peers().forEach((tag, instances) -> peers.put(tag, peers(instances)));
        TagDiscoveryResult result = new TagDiscoveryResult(peers);
        if (found.degraded()) {
            result.setDegraded(true).setDegradedReason(WireDiscovery.toWire(found.degradedReason()));
        }
        return result;
    }

    static List<ServicePeer> peers(List<InstanceView> peers) {
        List<ServicePeer> wire = new ArrayList<>(peers.size());
        for (InstanceView peer : peers) {
            wire.add(peer.form(ServicePeer.class, EncodedServicePeer::new));
        }
        return wire;
    }
}
