// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.CallerList;
import io.tagbahn.model.CallersQuery;
import io.tagbahn.model.ChangeVerdict;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceChange;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.InstancesPage;
import io.tagbahn.model.ListedOverride;
import io.tagbahn.model.Page;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.ServicesPage;
import io.tagbahn.model.ServicesQuery;
import io.tagbahn.semantics.Lookup;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.ListInstancesQuery;
import io.tagbahn.thrift.ListOverridesQuery;
import io.tagbahn.thrift.WithdrawnQuery;
import io.tagbahn.wire.WireCallers;
import io.tagbahn.wire.WireContext;
import io.tagbahn.wire.WireInstance;
import io.tagbahn.wire.WireInstanceChange;
import io.tagbahn.wire.WireInventory;
import io.tagbahn.wire.WireOverrides;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** {@link InventoryNode} over Thrift. */
record ThriftInventory(ThriftChannel channel, boolean ignoresIsolation) implements InventoryNode {

    ThriftInventory(ThriftChannel channel) {
        this(channel, false);
    }

    @Override
    public InventoryNode ignoringIsolation() {
        return new ThriftInventory(channel, true);
    }

    @Override
    public CompletionStage<ServicesPage> services(ServicesQuery query, CallContext context) {
        var arguments = new Discovery.listServices_args(WireInventory.toWire(query)
                .setIgnoreIsolation(ignoresIsolation)
                .setContext(WireContext.toWire(context)));
        return channel.call("listServices", arguments, Discovery.listServices_result::new, context)
                .thenApply(result -> WireInventory.fromWire(ThriftNode.valueOf(result, result.getSuccess())));
    }

    @Override
    public CompletionStage<InstancesPage> instances(
            InstanceSelector selector, Optional<String> cursor, CallContext context) {
        ListInstancesQuery query = new ListInstancesQuery()
                .setSelection(WireInventory.toWire(selector))
                .setIgnoreIsolation(ignoresIsolation);
        cursor.ifPresent(query::setCursor);
        return list(query, context);
    }

    @Override
    public CompletionStage<InstancesPage> find(List<InstanceId> ids, CallContext context) {
        return list(
                new ListInstancesQuery()
                        .setInstanceIds(ids.stream().map(InstanceId::value).toList()),
                context);
    }

    private CompletionStage<InstancesPage> list(ListInstancesQuery query, CallContext context) {
        var arguments = new Discovery.listInstances_args(query.setContext(WireContext.toWire(context)));
        return channel.call("listInstances", arguments, Discovery.listInstances_result::new, context)
                .thenApply(result -> WireInventory.fromWire(ThriftNode.valueOf(result, result.getSuccess())));
    }

    @Override
    public CompletionStage<List<InstanceId>> withdrawn(
            List<InstanceId> ids, boolean ignoresChecks, CallContext context) {
        return findWithdrawn(
                new WithdrawnQuery(ids.stream().map(InstanceId::value).toList()).setIgnoreChecks(ignoresChecks),
                context);
    }

    @Override
    public CompletionStage<List<InstanceId>> unqualified(
            List<InstanceId> ids, LookupQuery<?> target, Map<InstanceId, String> listedUnder, CallContext context) {
        WithdrawnQuery query = new WithdrawnQuery(
                        ids.stream().map(InstanceId::value).toList())
                .setIgnoreChecks(true)
                .setTarget(ThriftSemantics.toWire(target));
        ids.stream()
                .filter(listedUnder::containsKey)
                .forEach(id -> query.putToListedUnder(id.value(), listedUnder.get(id)));
        return findWithdrawn(query, context);
    }

    @Override
    public CompletionStage<Boolean> isDisplaced(Instance host, Duration sinceRefusal, CallContext context) {
        WithdrawnQuery query = new WithdrawnQuery(List.of())
                .setRefused(WireInstance.toWire(host.withMetadata(Map.of())))
                .setRefusedMillisAgo(sinceRefusal.toMillis());
        return findWithdrawn(query, context).thenApply(ids -> !ids.isEmpty());
    }

    private CompletionStage<List<InstanceId>> findWithdrawn(WithdrawnQuery query, CallContext context) {
        var arguments = new Discovery.findWithdrawn_args(query.setContext(WireContext.toWire(context)));
        return channel.call("findWithdrawn", arguments, Discovery.findWithdrawn_result::new, context)
                .thenApply(result -> ThriftNode.valueOf(result, result.getSuccess()).stream()
                        .map(InstanceId::new)
                        .toList());
    }

    @Override
    public CompletionStage<Page<List<ListedOverride>>> overrides(
            Optional<ServiceName> service, Optional<String> cursor, CallContext context) {
        ListOverridesQuery query = new ListOverridesQuery().setContext(WireContext.toWire(context));
        service.map(ServiceName::value).ifPresent(query::setServiceName);
        cursor.ifPresent(query::setCursor);
        var arguments = new Discovery.listOverrides_args(query);
        return channel.call("listOverrides", arguments, Discovery.listOverrides_result::new, context)
                .thenApply(result -> WireOverrides.fromWire(ThriftNode.valueOf(result, result.getSuccess())));
    }

    @Override
    public CompletionStage<CallerList> callers(CallersQuery query, CallContext context) {
        var arguments =
                new Discovery.listCallers_args(WireCallers.toWire(query).setContext(WireContext.toWire(context)));
        return channel.call("listCallers", arguments, Discovery.listCallers_result::new, context)
                .thenApply(result -> WireCallers.fromWire(ThriftNode.valueOf(result, result.getSuccess())));
    }

    @Override
    public CompletionStage<Long> report(SelectionReport.Delivery delivery, CallContext context) {
        var arguments = new Discovery.reportSelection_args(
                ThriftQueries.toWire(delivery).setContext(WireContext.toWire(context)));
        return channel.call("reportSelection", arguments, Discovery.reportSelection_result::new, context)
                .thenApply(result -> ThriftNode.valueOf(result, result.getSuccess()));
    }

    @Override
    public CompletionStage<List<String>> explain(Lookup lookup, Optional<ServiceName> service, CallContext context) {
        var arguments = new Discovery.explain_args(
                ThriftQueries.toWire(lookup, service).setContext(WireContext.toWire(context)));
        return channel.call("explain", arguments, Discovery.explain_result::new, context)
                .thenApply(result -> List.copyOf(ThriftNode.valueOf(result, result.getSuccess())));
    }

    @Override
    public CompletionStage<ChangeVerdict> change(InstanceChange change, CallContext context) {
        var arguments = new Discovery.changeInstances_args(
                WireInstanceChange.toWire(change).setContext(WireContext.toWire(context)));
        return channel.call("changeInstances", arguments, Discovery.changeInstances_result::new, context)
                .thenApply(result -> WireInstanceChange.fromWire(ThriftNode.valueOf(result, result.getSuccess())));
    }
}
