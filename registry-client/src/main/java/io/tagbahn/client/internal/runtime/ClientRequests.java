// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.runtime;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.ServicePeers;
import io.tagbahn.client.internal.transport.EntryPages;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.RegistryNode;
import io.tagbahn.model.Criticality;
import io.tagbahn.model.HeartbeatResult;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Locality;
import io.tagbahn.model.Member;
import io.tagbahn.model.NamesPage;
import io.tagbahn.model.NodeStatus;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPeers;
import io.tagbahn.semantics.MatchQuery;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/**
 * Builds and sends the requests that the blocking and asynchronous methods of {@code RegistryClient} share. The futures
 * may complete on the client's own threads, so they must not reach the application.
 */
public final class ClientRequests {

    private final ClientRuntime runtime;

    public ClientRequests(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    public CompletableFuture<LeaseGrant> sendPersistent(Instance instance, List<Tag> tags) {
        RegisterRequest request = RegisterRequest.persistent(instance, tags);
        return runtime.calls()
                .call(
                        runtime.config().call().writeTimeout(),
                        Criticality.CRITICAL,
                        (node, context) -> node.advertise(request, context));
    }

    public CompletableFuture<ServicePeers> lookUpService(String serviceName) {
        ServiceName name = new ServiceName(serviceName);
        return runtime.lookup(new LookupQuery.Named(name)).thenApply(found -> {
            if (found.instances().isEmpty() && found.degraded()) {
                throw new NotReady(
                        "no instance of " + name
                                + " is known, but some may have registered with nodes that are cut off;"
                                + " start the missing nodes or, if they are gone for good, name them in cluster.lost-nodes",
                        Optional.empty());
            }
            return found;
        });
    }

    public CompletableFuture<TagPeers> lookUpTags(List<String> tags) {
        List<String> requested = List.copyOf(tags);
        Tag.parseAll("serviceTags", requested); // rejects invalid tags without a round trip
        return runtime.lookup(new LookupQuery.Tagged(requested));
    }

    public CompletableFuture<SemanticAnswer> lookUpMatches(MatchQuery query, Optional<Locality> near) {
        return runtime.lookup(new LookupQuery.Semantic(query, near));
    }

    public CompletableFuture<NamesPage> fetchNames(
            Optional<String> prefix, OptionalInt limit, Optional<String> cursor) {
        return runtime.calls().read((node, context) -> node.serviceNames(prefix, limit, cursor, context));
    }

    public CompletableFuture<NamesPage> fetchAllNames() {
        return EntryPages.fetch(runtime.calls(), runtime.config().inference(), runtime.nanos());
    }

    public CompletableFuture<LeaseGrant> sendRegistration(RegisterRequest request) {
        return runtime.calls().write((node, context) -> node.advertise(request, context));
    }

    public CompletableFuture<HeartbeatResult> renew(List<LeaseRef> leases) {
        List<LeaseRef> sent = List.copyOf(leases);
        return runtime.calls().write((node, context) -> node.heartbeat(sent, context));
    }

    public CompletableFuture<Void> sendDeregistration(LeaseRef lease) {
        return runtime.calls().write((node, context) -> node.deregister(lease, context));
    }

    public CompletableFuture<Void> sendStatus(InstanceId instance, InstanceStatus status, Optional<String> reason) {
        return runtime.calls().write((node, context) -> node.setStatus(instance, status, reason, context));
    }

    public CompletableFuture<Void> sendWeight(InstanceId instance, OptionalInt weight, Optional<String> reason) {
        return runtime.calls().write((node, context) -> node.setWeight(instance, weight, reason, context));
    }

    public CompletableFuture<QueryResult> query(InstanceQuery query) {
        return runtime.lookup(new LookupQuery.Ranked(query));
    }

    public CompletableFuture<List<Member>> members() {
        return runtime.calls().read(RegistryNode::members);
    }

    public CompletableFuture<List<String>> owners(String tag) {
        return runtime.calls().read((node, context) -> node.owners(tag, context));
    }

    public CompletableFuture<NodeStatus> status() {
        return runtime.calls().read(RegistryNode::status);
    }
}
