// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference;

import io.tagbahn.client.RegistryInventory;
import io.tagbahn.client.internal.inference.HostMove.Finding;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Holds the {@link HostMove}s of one namespace, and reads their records together. Confined to the copy's thread. */
final class MovingHosts {

    private static final Duration READ_PAUSE = Duration.ofMillis(20);

    private final NamespaceTags tags;
    private final ClientContext client;
    private final Runnable listener;
    private final Map<InstanceId, HostMove> moves = new LinkedHashMap<>();

    /** Whether records are being read, or the pause after that is running. */
    private volatile boolean isReading;

    /** @param listener called on any thread after a read, and when the next one may begin */
    MovingHosts(NamespaceTags tags, Runnable listener) {
        this.tags = tags;
        this.client = tags.client();
        this.listener = listener;
    }

    void leaves(Instance host, String tag) {
        long nowNanos = client.nanos().getAsLong();
        moves.computeIfAbsent(host.id(), id -> new HostMove(host, nowNanos)).leaves(tag, nowNanos);
    }

    Optional<HostMove> of(InstanceId id) {
        return Optional.ofNullable(moves.get(id));
    }

    /** Returns a view, from which a move can be removed. */
    Collection<HostMove> all() {
        return moves.values();
    }

    Map<String, List<HostMove>> groupedBy(Function<HostMove, Stream<String>> keys) {
        Map<String, List<HostMove>> groups = new HashMap<>();
        all().forEach(move -> keys.apply(move)
                .forEach(key ->
                        groups.computeIfAbsent(key, first -> new ArrayList<>()).add(move)));
        return groups;
    }

    /** @param isRecovering whether the registry may lack registrations, so that a missing record proves nothing */
    void readRecords(boolean isRecovering) {
        long nowNanos = client.nanos().getAsLong();
        Map<HostMove, Long> asked = new LinkedHashMap<>();
        if (!isReading) {
            all().stream()
                    .filter(move -> move.isReadDue(nowNanos))
                    .forEach(move -> asked.put(move, move.beginRead(nowNanos)));
        }
        if (asked.isEmpty()) {
            return;
        }
        isReading = true;
        List<InstanceId> ids =
                asked.keySet().stream().map(move -> move.instance().id()).toList();
        CompletableFuture<HostRecords> read = HostRecords.read(client, ids);
        CompletionStage<Void> applied = read.exceptionally(error -> new HostRecords(List.of(), Set.copyOf(ids)))
                .thenAcceptBothAsync(
                        withdrawnAmong(isRecovering ? ids : List.of()),
                        (records, withdrawn) -> apply(asked, records, withdrawn),
                        tags.thread());
        applied.whenComplete((done, error) -> client.polling()
                .afterAbout(read.isCompletedExceptionally() ? NamespaceCopy.RETRY_DELAY : READ_PAUSE, () -> {
                    isReading = false;
                    listener.run();
                }));
    }

    /** If the registry cannot tell, the hosts stay until the grace period ends. */
    private CompletableFuture<Set<InstanceId>> withdrawnAmong(List<InstanceId> ids) {
        Set<InstanceId> withdrawn = new HashSet<>();
        CompletableFuture<?> calls = CompletableFuture.completedFuture(null);
        for (int from = 0; from < ids.size(); from += RegistryInventory.WITHDRAWN_IDS_MAX) {
            List<InstanceId> part = ids.subList(from, Math.min(ids.size(), from + RegistryInventory.WITHDRAWN_IDS_MAX));
            calls = calls.thenCompose(before -> client.calls()
                            .refresh((node, context) -> node.inventory().withdrawn(part, context)))
                    .thenAccept(withdrawn::addAll);
        }
        return calls.handle((done, error) -> withdrawn);
    }

    private void apply(Map<HostMove, Long> asked, HostRecords records, Set<InstanceId> withdrawn) {
        Map<InstanceId, ListedInstance> available = new HashMap<>();
        records.available().forEach(host -> available.put(host.instance().id(), host));
        asked.forEach((move, changesBefore) -> {
            InstanceId id = move.instance().id();
            ListedInstance host = available.get(id);
            if (host != null) {
                move.addVersion(host.instance(), versionOf(host));
                move.endRead(changesBefore, Finding.AVAILABLE);
            } else if (withdrawn.contains(id)) {
                move.endRead(changesBefore, Finding.WITHDRAWN);
            } else {
                move.endRead(changesBefore, records.unknown().contains(id) ? Finding.UNKNOWN : Finding.MISSING);
            }
        });
        listener.run();
    }

    /** Leaves out the statements that can change no selection, because a host may replace those all the time. */
    private HostMove.Version versionOf(ListedInstance host) {
        Set<String> entries = new HashSet<>(Set.of(host.instance().serviceName().value()));
        List<String> indexed = new ArrayList<>();
        for (Tag tag : Matches.parse(host.tags())) {
            if (tag instanceof ServiceName) {
                entries.add(tag.spelling());
            } else if (!(tag instanceof Statement statement)
                    || statement.predicate().equals(Statement.RDF_TYPE)
                    || tags.runs().matters(tag.spelling())) {
                indexed.add(tag.spelling());
            }
        }
        entries.addAll(indexed);
        return new HostMove.Version(
                entries, indexed, indexed.stream().map(HeldRemovals::subjectOf).collect(Collectors.toSet()));
    }
}
