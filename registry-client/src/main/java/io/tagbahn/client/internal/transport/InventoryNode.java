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
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The listings of one registry node. Follows the contract of {@link RegistryNode}. */
public interface InventoryNode {

    int WITHDRAWN_IDS_MAX = 1_000;

    /** Returns a view whose listings are not marked merely because nodes are cut off. */
    default InventoryNode ignoringIsolation() {
        return this;
    }

    CompletionStage<ServicesPage> services(ServicesQuery query, CallContext context);

    CompletionStage<InstancesPage> instances(InstanceSelector selector, Optional<String> cursor, CallContext context);

    CompletionStage<InstancesPage> find(List<InstanceId> ids, CallContext context);

    CompletionStage<List<InstanceId>> withdrawn(List<InstanceId> ids, boolean ignoresChecks, CallContext context);

    /**
     * Returns the withdrawn hosts, and those whose last registration the target of a watch does not match. A failing check does not count.
     *
     * @param listedUnder for some of the hosts, a tag under which the watch has listed them
     */
    CompletionStage<List<InstanceId>> unqualified(
            List<InstanceId> ids, LookupQuery<?> target, Map<InstanceId, String> listedUnder, CallContext context);

    /** Returns whether another service has taken the address of a host since it refused a connection. */
    CompletionStage<Boolean> isDisplaced(Instance host, Duration sinceRefusal, CallContext context);

    CompletionStage<Page<List<ListedOverride>>> overrides(
            Optional<ServiceName> service, Optional<String> cursor, CallContext context);

    CompletionStage<CallerList> callers(CallersQuery query, CallContext context);

    /** Returns the node's time in milliseconds since the epoch. */
    CompletionStage<Long> report(SelectionReport.Delivery delivery, CallContext context);

    CompletionStage<List<String>> explain(Lookup lookup, Optional<ServiceName> service, CallContext context);

    CompletionStage<ChangeVerdict> change(InstanceChange change, CallContext context);
}
