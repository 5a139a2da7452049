// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.client.ServicePeers;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.HeartbeatResult;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Member;
import io.tagbahn.model.NamesPage;
import io.tagbahn.model.NodeReport;
import io.tagbahn.model.NodeStatus;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Registrant;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.TagPeers;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;

/**
 * The calls of one registry node. Each method makes one attempt of one wire call.
 *
 * <p>The context's deadline limits the attempt. Stages fail only with a {@link io.tagbahn.model.RegistryException}.
 */
public interface RegistryNode {

    HostPort address();

    CompletionStage<LeaseGrant> advertise(RegisterRequest request, Registrant registrant, CallContext context);

    default CompletionStage<LeaseGrant> advertise(RegisterRequest request, CallContext context) {
        return advertise(request, Registrant.UNKNOWN, context);
    }

    CompletionStage<HeartbeatResult> heartbeat(List<LeaseRef> leases, CallContext context);

    CompletionStage<Void> deregister(LeaseRef lease, CallContext context);

    CompletionStage<Void> setStatus(
            InstanceId instance, InstanceStatus status, Optional<String> reason, CallContext context);

    CompletionStage<Void> setWeight(
            InstanceId instance, OptionalInt weight, Optional<String> reason, CallContext context);

    CompletionStage<ServicePeers> discover(ServiceName name, CallContext context);

    CompletionStage<TagPeers> tagDiscover(List<String> tags, CallContext context);

    CompletionStage<NamesPage> serviceNames(
            Optional<String> prefix, OptionalInt limit, Optional<String> cursor, CallContext context);

    InventoryNode inventory();

    CompletionStage<List<Member>> members(CallContext context);

    CompletionStage<List<String>> owners(String tag, CallContext context);

    CompletionStage<NodeReport> report(CallContext context);

    default CompletionStage<NodeStatus> status(CallContext context) {
        return report(context).thenApply(NodeReport::status);
    }

    /** Returns this node's semantic, watch and ontology calls. */
    SemanticNode semantics();

    ThriftAdmin admin();

    /** Fails the calls in flight and closes the connections. Idempotent; returns in bounded time. */
    void close();
}
