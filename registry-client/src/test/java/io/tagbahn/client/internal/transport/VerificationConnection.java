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
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Registrant;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.TagPeers;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;

/** A separate connection to a node, used for one status call and then closed. */
record VerificationConnection(RegistryNode to) implements RegistryNode {

    @Override
    public HostPort address() {
        return to.address();
    }

    @Override
    public CompletionStage<NodeReport> report(CallContext context) {
        return to.report(context);
    }

    @Override
    public void close() {
        // Closes only this connection.
    }

    @Override
    public CompletionStage<LeaseGrant> advertise(RegisterRequest request, Registrant registrant, CallContext context) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<HeartbeatResult> heartbeat(List<LeaseRef> leases, CallContext context) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Void> deregister(LeaseRef lease, CallContext context) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Void> setStatus(
            InstanceId instance, InstanceStatus status, Optional<String> reason, CallContext context) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Void> setWeight(
            InstanceId instance, OptionalInt weight, Optional<String> reason, CallContext context) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<ServicePeers> discover(ServiceName name, CallContext context) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<TagPeers> tagDiscover(List<String> tags, CallContext context) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<NamesPage> serviceNames(
            Optional<String> prefix, OptionalInt limit, Optional<String> cursor, CallContext context) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<List<Member>> members(CallContext context) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<List<String>> owners(String tag, CallContext context) {
        throw new UnsupportedOperationException();
    }

    @Override
    public InventoryNode inventory() {
        throw new UnsupportedOperationException();
    }

    @Override
    public ThriftAdmin admin() {
        throw new UnsupportedOperationException();
    }

    @Override
    public SemanticNode semantics() {
        throw new UnsupportedOperationException();
    }
}
