// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.InstanceId;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.cluster.replica.Replicas;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.LookupResponse;
import io.tagbahn.server.protocol.RetaggedInstances;
import io.tagbahn.server.store.InstanceView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A hedged lookup of entries at their owners. It asks the nearest owner of each entry, with one call per node. For a
 * hot entry it asks any owner, and preferred nodes come before nearer ones.
 *
 * <p>If an owner fails, is slower than the {@link HedgeDelay}, or has incomplete data, the next owner is asked too. The
 * lookup ends when every entry has a complete response or no owner left, and at its deadline at the latest.
 */
public final class HedgedLookup {

    private final List<String> entries;
    private final Set<String> preferred;
    private final List<EntryState> states;
    private final Map<String, Candidate> known = new HashMap<>();
    private final ClusterView view;
    private final Replicas peers;
    private final Scheduler timer;
    private final HedgeDelay hedgeDelay;
    private final HotKeys hotKeys;
    private final LongSupplier ticker;
    private final long deadlineNanos;
    private final CompletableFuture<LookupResult> result = new CompletableFuture<>();
    private final List<Scheduler.Scheduled> scheduled = new ArrayList<>();
    private int entriesLeft;
    private boolean selfPreserving;
    private RetaggedInstances retagged = RetaggedInstances.NONE;

    /** A candidate owner. Lower numbers are asked first. */
    private record Candidate(Replica replica, int penalty, int distance) {}

    private static final Comparator<Candidate> NEAREST =
            Comparator.comparingInt(near -> near.penalty() + near.distance());

    /**
     * The order for hot entries: this node first, since a remote call costs more than it saves; all others rank
     * equally.
     */
    private static final Comparator<Candidate> ANY =
            Comparator.comparingInt(near -> near.penalty() + Math.min(1, near.distance()));

    private static final int NOT_PREFERRED = 10;
    private static final int STALLED = 100;

    /** The progress of one entry. */
    private static final class EntryState {
        private final String entry;
        private final boolean ownedHere;
        private @Nullable List<Candidate> owners;
        private int next;
        private int pending;
        private @Nullable List<InstanceView> found;
        private @Nullable List<InstanceView> partial;
        private @Nullable String node;
        private boolean done;

        EntryState(String entry, boolean ownedHere) {
            this.entry = entry;
            this.ownedHere = ownedHere;
        }
    }

    private HedgedLookup(
            List<String> entries,
            Set<String> preferred,
            ClusterView view,
            Replicas peers,
            Scheduler timer,
            HedgeDelay hedgeDelay,
            HotKeys hotKeys,
            LongSupplier ticker,
            long deadlineNanos) {
        this.hotKeys = hotKeys;
        this.entries = entries;
        this.states = new ArrayList<>(entries.size());
        this.preferred = preferred;
        this.view = view;
        this.peers = peers;
        this.timer = timer;
        this.hedgeDelay = hedgeDelay;
        this.ticker = ticker;
        this.deadlineNanos = deadlineNanos;
    }

    /**
     * Starts a lookup.
     *
     * @param preferred owners to ask before nearer ones
     */
    public static CompletionStage<LookupResult> of(
            List<String> entries,
            Set<String> preferred,
            ClusterView view,
            Replicas peers,
            Scheduler timer,
            HedgeDelay hedgeDelay,
            HotKeys hotKeys,
            LongSupplier ticker,
            long deadlineNanos) {
        HedgedLookup lookup =
                new HedgedLookup(entries, preferred, view, peers, timer, hedgeDelay, hotKeys, ticker, deadlineNanos);
        lookup.start();
        return lookup.result;
    }

    private void start() {
        for (String entry : entries) {
            states.add(new EntryState(entry, preferred.isEmpty() && view.isOwnedHere(entry)));
        }
        List<Integer> all = new ArrayList<>(entries.size());
        synchronized (this) {
            entriesLeft = entries.size();
            for (int i = 0; i < entries.size(); i++) {
                all.add(i);
            }
        }
        ask(all);
        synchronized (this) {
            if (!result.isDone()) {
                scheduled.add(
                        timer.after(Duration.ofNanos(Math.max(0, deadlineNanos - ticker.getAsLong())), this::conclude));
            }
        }
        concludeIfDone();
    }

    /** Returns the next owner to ask, or null if all have been asked. */
    private @Nullable Replica nextOwner(EntryState state) {
        if (state.ownedHere && state.next == 0) {
            state.next++;
            return peers.self();
        }
        List<Candidate> owners = state.owners;
        if (owners == null) {
            owners = owners(state.entry);
            state.owners = owners;
        }
        return state.next < owners.size() ? owners.get(state.next++).replica() : null;
    }

    /**
     * Returns an entry's owners in the order to ask them. This node is first unless others are preferred. The fallback
     * owners are last, because their data may be incomplete.
     */
    private List<Candidate> owners(String entry) {
        List<Candidate> owners = new ArrayList<>();
        addCandidates(view.owners(entry), owners);
        if (owners.size() > 1 && hotKeys.isHot(entry, ticker.getAsLong())) {
            Collections.rotate(owners, hotKeys.turn() % owners.size());
            owners.sort(ANY);
        } else {
            owners.sort(NEAREST);
        }
        addCandidates(view.fallbackOwners(entry), owners);
        return owners;
    }

    private void addCandidates(List<String> nodes, List<Candidate> candidates) {
        for (String node : nodes) {
            Candidate candidate = known.get(node);
            if (candidate == null) {
                Optional<Replica> replica = peers.get(node, view);
                if (replica.isEmpty()) {
                    continue;
                }
                candidate = new Candidate(replica.get(), penalty(replica.get()), view.distance(node));
                known.put(node, candidate);
            }
            candidates.add(candidate);
        }
    }

    private int penalty(Replica owner) {
        return (owner.isStalled() || view.returning().contains(owner.id()) ? STALLED : 0)
                + (preferred.isEmpty() || preferred.contains(owner.id()) ? 0 : NOT_PREFERRED);
    }

    /** Asks the next owner of each of these entries, with one call per node. */
    private void ask(List<Integer> indexes) {
        Map<Replica, List<Integer>> byNode = new LinkedHashMap<>();
        synchronized (this) {
            for (int index : indexes) {
                EntryState state = states.get(index);
                if (state.done) {
                    continue;
                }
                Replica owner = nextOwner(state);
                if (owner != null) {
                    byNode.computeIfAbsent(owner, node -> new ArrayList<>(indexes.size()))
                            .add(index);
                    state.pending++;
                } else if (state.pending == 0) {
                    markDone(state);
                }
            }
        }
        byNode.forEach(this::call);
    }

    private void call(Replica node, List<Integer> indexes) {
        List<String> request = new ArrayList<>(indexes.size());
        indexes.forEach(index -> request.add(entries.get(index)));
        long begunNanos = ticker.getAsLong();
        CompletionStage<LookupResponse<InstanceView>> call = node.lookup(request, deadlineNanos);
        Optional<Scheduler.Scheduled> hedge = Optional.empty();
        if (view.replicas() > 1 && !call.toCompletableFuture().isDone()) {
            hedge = Optional.of(timer.after(hedgeDelay.hedge(), () -> ask(indexes)));
            synchronized (this) {
                scheduled.add(hedge.get());
            }
        }
        Optional<Scheduler.Scheduled> waiting = hedge;
        call.whenComplete((response, error) -> {
            waiting.ifPresent(Scheduler.Scheduled::cancel);
            if (error == null) {
                if (!node.id().equals(view.self())) {
                    hedgeDelay.add(ticker.getAsLong() - begunNanos);
                }
                onResponse(node.id(), indexes, response);
            } else {
                onFailure(indexes);
            }
            concludeIfDone();
        });
    }

    private void onResponse(String node, List<Integer> indexes, LookupResponse<InstanceView> response) {
        List<Integer> retry = new ArrayList<>();
        synchronized (this) {
            selfPreserving |= response.node().selfPreserving();
            if (!response.retagged().isEmpty()) {
                retagged = retagged.plus(response.retagged().receivedAt(ticker.getAsLong()));
            }
            for (int i = 0; i < indexes.size(); i++) {
                EntryState state = states.get(indexes.get(i));
                state.pending--;
                if (state.done || i >= response.found().size()) {
                    continue;
                }
                LookupResponse.Found<InstanceView> found = response.found().get(i);
                if (found.complete() && !view.returning().contains(node)) {
                    state.found = found.peers();
                    state.node = node;
                    markDone(state);
                } else {
                    state.partial = merge(state.partial, found.peers());
                    retry.add(indexes.get(i));
                }
            }
        }
        ask(retry);
    }

    /** Returns the union of two partial results, with each instance once. */
    static List<InstanceView> merge(@Nullable List<InstanceView> some, List<InstanceView> more) {
        if (some == null) {
            return more;
        }
        List<InstanceView> union = new ArrayList<>(some);
        Set<InstanceId> known = new HashSet<>();
        some.forEach(peer -> known.add(peer.instance().id()));
        for (InstanceView peer : more) {
            if (known.add(peer.instance().id())) {
                union.add(peer);
            }
        }
        return union;
    }

    private void onFailure(List<Integer> indexes) {
        synchronized (this) {
            indexes.forEach(index -> states.get(index).pending--);
        }
        ask(indexes);
    }

    private void markDone(EntryState state) {
        state.done = true;
        entriesLeft--;
    }

    private void concludeIfDone() {
        boolean done;
        synchronized (this) {
            done = entriesLeft == 0;
        }
        if (done) {
            conclude();
        }
    }

    private void conclude() {
        LookupResult found;
        synchronized (this) {
            scheduled.forEach(Scheduler.Scheduled::cancel);
            scheduled.clear();
            List<List<InstanceView>> all = new ArrayList<>(states.size());
            Set<String> sourceNodes = new HashSet<>();
            Optional<ReadGap> gap = Optional.empty();
            boolean answered = states.isEmpty();
            for (EntryState state : states) {
                List<InstanceView> complete = state.found;
                List<InstanceView> part = state.partial;
                if (complete == null && gap.isEmpty()) {
                    gap = Optional.of(part == null ? ReadGap.NO_RESPONSE : ReadGap.PARTIAL_DATA);
                }
                answered |= complete != null;
                if (state.node != null) {
                    sourceNodes.add(state.node);
                }
                all.add(complete != null ? complete : part != null ? part : List.of());
            }
            found = new LookupResult(all, gap, selfPreserving, answered, Set.copyOf(sourceNodes), retagged);
        }
        result.complete(found);
    }
}
