// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers.report;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Host;
import io.tagbahn.model.Namespace;
import io.tagbahn.server.callers.CallerIdentity;
import io.tagbahn.server.callers.RecordedLookup;
import io.tagbahn.server.callers.ServicesByAddress;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.protocol.Grouping;
import io.tagbahn.server.protocol.InstanceGroup;
import io.tagbahn.server.protocol.RecordHashes;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/** Names callers after the services at their addresses. The homes count the instances at these addresses, so no records are sent. */
public record CallerNames(Map<Namespace, ServicesByAddress> byNamespace, long nowMillis) {

    /** Reads the services at the addresses of the rows that have no name. */
    public static CompletionStage<CallerNames> read(
            CallerRecord record, List<RecordedLookup> rows, Executor executor, long deadlineNanos) {
        long nowMillis = record.local().nowMillis();
        Map<Namespace, Set<InetAddress>> addresses = new HashMap<>();
        for (RecordedLookup row : rows) {
            ServicesByAddress.trustedAddress(row, nowMillis)
                    .ifPresent(address -> addresses
                            .computeIfAbsent(row.caller().namespace(), first -> new HashSet<>())
                            .add(address));
        }
        Map<Namespace, ServicesByAddress> byNamespace = new HashMap<>();
        CompletionStage<Void> all = CompletableFuture.completedFuture(null);
        for (Map.Entry<Namespace, Set<InetAddress>> each : addresses.entrySet()) {
            all = all.thenCompose(before -> servicesAt(
                            record.sources().cluster().get(), each.getKey(), each.getValue(), executor, deadlineNanos))
                    .thenAccept(found -> found.ifPresent(services -> byNamespace.put(each.getKey(), services)));
        }
        return all.thenApply(done -> new CallerNames(byNamespace, nowMillis));
    }

    /** Returns empty if instances may be missing, because an address might then seem to belong to one service alone. */
    static CompletionStage<Optional<ServicesByAddress>> servicesAt(
            Cluster cluster, Namespace namespace, Set<InetAddress> addresses, Executor executor, long deadlineNanos) {
        List<Host> hosts = addresses.stream()
                .map(address -> Host.ofAddress(address.getAddress()))
                .toList();
        return cluster.census(namespace, deadlineNanos)
                .count(Grouping.byHost(hosts))
                .thenApplyAsync(
                        groups -> groups.degradedReason() == DegradedReason.INCOMPLETE
                                ? Optional.empty()
                                : Optional.of(soleServices(groups.counts().keySet())),
                        executor);
    }

    /** The groups of a hash code are complete only if there is one; see {@link Grouping.Kind#HOST}. */
    private static ServicesByAddress soleServices(Set<InstanceGroup> groups) {
        ServicesByAddress services = new ServicesByAddress();
        groups.stream()
                .collect(Collectors.groupingBy(
                        group -> RecordHashes.ofHost(group.host().orElseThrow())))
                .values()
                .stream()
                .filter(alike -> alike.size() == 1)
                .flatMap(List::stream)
                .forEach(group -> services.add(group.host().orElseThrow(), group.service()));
        return services;
    }

    /** Returns a row's caller. One without a name gets that of the service at its address. */
    CallerIdentity caller(RecordedLookup row) {
        ServicesByAddress services = byNamespace.get(row.caller().namespace());
        return (services == null ? row : services.named(row, nowMillis)).caller();
    }
}
