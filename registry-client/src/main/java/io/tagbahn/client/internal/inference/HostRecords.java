// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.RegistryCalls;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.Providers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The records of hosts that have dropped out of an answer.
 *
 * <p>A host that swaps one tag for another can be missed under both, because the two tags have different owners and are not read at one
 * instant. Its record has all tags of one version, so it tells whether the host has really stopped matching.
 *
 * @param available the hosts that lookups would return
 * @param unknown the hosts whose records could not be read
 */
record HostRecords(List<ListedInstance> available, Set<InstanceId> unknown) {

    /** The most ids that a node accepts in one call. */
    private static final int IDS_PER_CALL = 100;

    static CompletableFuture<HostRecords> read(ClientContext client, Collection<InstanceId> ids) {
        RegistryCalls calls = client.unrecorded().calls();
        List<InstanceId> all = List.copyOf(ids);
        List<ListedInstance> available = new ArrayList<>();
        Set<InstanceId> unknown = new HashSet<>();
        CompletableFuture<Void> read = CompletableFuture.completedFuture(null);
        for (int from = 0; from < all.size(); from += IDS_PER_CALL) {
            List<InstanceId> part = all.subList(from, Math.min(all.size(), from + IDS_PER_CALL));
            read = read.thenCompose(before ->
                            calls.read((node, context) -> node.inventory().find(part, context)))
                    .thenAccept(page -> {
                        if (page.mayBeIncomplete()) {
                            unknown.addAll(part);
                        }
                        for (ListedInstance host : page.instances()) {
                            unknown.remove(host.instance().id());
                            if (host.instance().status() == InstanceStatus.UP
                                    && part.contains(host.instance().id())) {
                                available.add(host);
                            }
                        }
                    });
        }
        return read.handle((done, error) -> {
            // The first release cannot list instances.
            if (error != null && !(Failures.of(error) instanceof RegistryFault fault && fault.isUnknownMethod())) {
                throw Failures.of(error);
            }
            return new HostRecords(available, unknown);
        });
    }

    /** Answers a query from the records alone. */
    SemanticAnswer answer(HostQuery query, Providers providers, Closure closure) {
        Map<String, List<Instance>> byEntry = new HashMap<>();
        for (ListedInstance host : available) {
            entriesOf(host)
                    .forEach(entry -> byEntry.computeIfAbsent(entry, first -> new ArrayList<>())
                            .add(host.instance()));
        }
        return Matches.among(byEntry, query, providers, closure, DegradedReason.NONE);
    }

    /** Returns a host's service name and its tags. */
    static Stream<String> entriesOf(ListedInstance host) {
        return Stream.concat(Stream.of(host.instance().serviceName().value()), host.tags().stream())
                .distinct();
    }

    /** Returns the hosts that may match once their records can be read, or once the reasoner has read their new facts. */
    Set<InstanceId> undecided(NamespaceTags tags) {
        Set<InstanceId> ids = new HashSet<>(unknown);
        available.stream()
                .filter(tags::hasUnreadFacts)
                .forEach(host -> ids.add(host.instance().id()));
        return ids;
    }

    /** Returns all hosts that may still be available. They are all undecided while a selector's providers are outdated. */
    Set<InstanceId> ids() {
        Set<InstanceId> ids = new HashSet<>(unknown);
        available.forEach(host -> ids.add(host.instance().id()));
        return ids;
    }

    static Set<InstanceId> idsOf(SemanticAnswer answer) {
        Set<InstanceId> ids = new HashSet<>();
        answer.matches().forEach(match -> match.instances().forEach(instance -> ids.add(instance.id())));
        return ids;
    }
}
