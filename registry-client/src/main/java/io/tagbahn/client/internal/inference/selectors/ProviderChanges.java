// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.selectors;

import io.tagbahn.client.internal.cache.DiscoveryCache;
import io.tagbahn.client.internal.cache.MissingHosts;
import io.tagbahn.client.internal.cache.MissingHosts.Finding;
import io.tagbahn.client.internal.inference.mirror.DeployOrder;
import io.tagbahn.client.internal.inference.mirror.HostWatches;
import io.tagbahn.client.internal.inference.mirror.Lag;
import io.tagbahn.client.internal.inference.mirror.NamespaceTags;
import io.tagbahn.client.internal.inference.mirror.ReadBarrier;
import io.tagbahn.client.internal.transport.EntryBudget;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.matching.TagIndex;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Moves each host of one namespace from its former provider to its new one in a single step. It decides how long the
 * graph keeps a removed description, and how long a host stays under a tag that it has left. Both are also kept while
 * the registry may merely have lost them, as after a restart. Confined to the copy's thread.
 */
public final class ProviderChanges {

    private final NamespaceTags tags;
    private final LongSupplier nanos;
    private final Runnable listener;
    private final DiscoveryCache outages;
    private final MissingHosts.Subscription missing;
    private final DeployOrder order;
    private final Map<InstanceId, HostMove> moves = new ConcurrentHashMap<>();
    private final ProviderWatches watches;
    private final HeldRemovals removals;

    /** The moves for which a removal waits. */
    private final Set<HostMove> awaited = new HashSet<>();

    private boolean isInGracePeriod;

    /** Since when the graph has kept facts that the registry may have lost, and whose hosts are unknown. */
    private OptionalLong retainsFactsSinceNanos = OptionalLong.empty();

    /** @param listener called on any thread if a move or a removal may be able to proceed */
    ProviderChanges(NamespaceTags tags, HostWatches hostWatches, ReadBarrier barrier, Runnable listener) {
        this.tags = tags;
        this.nanos = tags.client().nanos();
        this.listener = listener;
        this.outages = tags.client().newCache();
        this.missing = tags.client().missingHosts().subscribe(/* readsRecords= */ true, tags.thread(), this::apply);
        this.order = new DeployOrder(tags.client().polling(), barrier, listener);
        this.removals = new HeldRemovals(nanos);
        this.watches = new ProviderWatches(hostWatches, this, nanos);
    }

    void hostsChanged(HostWatches.Hosts found, boolean isFirst) {
        found.failure().ifPresent(outages::recordFailure);
        if (isFirst && found.instances().isEmpty()) {
            order.successorMissed();
        }
        listener.run();
    }

    void leaves(Instance host, String tag) {
        long nowNanos = nanos.getAsLong();
        moves.computeIfAbsent(host.id(), id -> new HostMove(host, nowNanos)).leaves(tag, nowNanos);
        missing.reset();
    }

    /** Thread-safe. */
    Optional<HostMove> moveOf(InstanceId id) {
        return Optional.ofNullable(moves.get(id));
    }

    public List<InstanceId> movingHosts() {
        return moves.values().stream()
                .filter(move -> move.departure().isEmpty())
                .map(move -> move.instance().id())
                .toList();
    }

    boolean isCurrent(String tag, InstanceId id) {
        return tags.entries().contains(tag)
                && watches.isWatched(tag)
                && !watches.omits(tag, id)
                && !moves.containsKey(id);
    }

    Map<String, List<HostMove>> movesBy(Function<HostMove, Stream<String>> keys) {
        Map<String, List<HostMove>> groups = new HashMap<>();
        for (HostMove move : moves.values()) {
            keys.apply(move)
                    .forEach(key -> groups.computeIfAbsent(key, first -> new ArrayList<>())
                            .add(move));
        }
        return groups;
    }

    private void apply(MissingHosts.Report report) {
        moves.values().forEach(move -> move.apply(report, tags.runs()));
        listener.run();
    }

    public ProviderWatches watches() {
        return watches;
    }

    /** Records a change of the catalog, and returns the removed entries that can be applied at once. */
    public List<String> withhold(List<String> added, List<String> removed) {
        removals.forgetOldArrivals();
        added.forEach(removals::added);
        if (added.stream().anyMatch(watches::isWatched) || removed.stream().anyMatch(watches::isLoading)) {
            order.renewBarriers();
        }
        List<String> passed = new ArrayList<>();
        for (String entry : removed) {
            if (tags.runs().reads(entry) || watches.isWatched(entry)) {
                removals.hold(entry);
            } else {
                passed.add(entry);
            }
        }
        listener.run();
        return passed;
    }

    /** Applies the removals that no host needs to delay any longer, and reports the hosts that have gone. */
    void releaseRemovals(TagIndex latest, Consumer<HostMove> onDeparture) {
        long nowNanos = nanos.getAsLong();
        Optional<RegistryException> failure = tags.entries().failure();
        // A full heap is no outage, and only removals can make room in it.
        isInGracePeriod = failure.filter(error -> !EntryBudget.isRefusal(error))
                .map(outages::recordFailure)
                .orElseGet(outages::isInGracePeriod);
        removals.all().forEach(this::askHosts);
        for (HostMove move : moves.values()) {
            move.findArrival(latest, nowNanos).ifPresent(version -> watchDescriptions(version, latest));
            if (failure.isPresent()
                    || tags.entries().behindSinceNanos().isPresent()
                    || (move.hasArrived() && !awaited.contains(move))) {
                move.noteProgress(nowNanos); // the delay is the copy's, so the move has not stalled
            }
            if (move.departure().isEmpty() && hasGone(move, nowNanos)) {
                move.depart(order, move.claimedTags().allMatch(tag -> hasReplica(move.instance(), tag)));
                onDeparture.accept(move);
            }
        }
        Map<String, List<HostMove>> bySubject = movesBy(HostMove::subjects);
        awaited.clear();
        retainsFactsSinceNanos = OptionalLong.empty();
        tags.remove(removals.release(removal -> mustWait(removal, bySubject.getOrDefault(removal.subject, List.of()))));
    }

    private boolean hasGone(HostMove move, long nowNanos) {
        return move.finding() == Finding.WITHDRAWN
                || move.finding() == Finding.FAILING
                || ((move.finding() == Finding.ABSENT || move.isStalled(nowNanos)) && !mayBeLost(move));
    }

    private boolean hasReplica(Instance host, String tag) {
        return watches.listed(tag).found().instances().stream()
                .anyMatch(other -> !moves.containsKey(other.id()) && DeployOrder.isReplica(other, host));
    }

    /**
     * Asks for the registrations of a removal's hosts, once a watch lists them, which may be after the removal. This is
     * not needed for a single fact whose replacement has arrived.
     */
    private void askHosts(HeldRemovals.Removal removal) {
        if (!removal.hasAskedHosts
                && watches.listedFor(removal.subject).findAny().isPresent()
                && (removal.isDescription
                        || removal.tags.stream().anyMatch(watches::isWatched)
                        || !removals.isReplaced(removal))) {
            removal.hasAskedHosts = true;
            watches.expectDepartures(removal.subject);
        }
    }

    /**
     * Watches the descriptions of a host's new version. If a query has more candidates than are watched, nothing else
     * would follow the host there.
     */
    private void watchDescriptions(HostMove.Version version, TagIndex latest) {
        version.subjects().stream()
                .filter(subject -> OwnedIri.parse(subject).isPresent())
                .flatMap(description -> latest.tagsOf(description).matches().stream())
                .forEach(match -> watches.watch(match.tag()));
    }

    private boolean mustWait(HeldRemovals.Removal removal, List<HostMove> hosts) {
        List<HostMove> needing =
                hosts.stream().filter(move -> move.needs(removal.tags)).toList();
        awaited.addAll(needing);
        if (!needing.isEmpty()) {
            return true;
        }
        boolean knowsHosts =
                !hosts.isEmpty() || watches.listedFor(removal.subject).findAny().isPresent();
        boolean hasNoHosts = hosts.isEmpty()
                && watches.listedFor(removal.subject)
                        .allMatch(listed -> listed.found().instances().isEmpty());
        // Any host may have stated a fact that belongs to no description.
        if ((knowsHosts && (removal.isDescription || hasNoHosts)) || removals.isReplaced(removal)) {
            return false;
        }
        if (mayBeLost(removal.sinceNanos, tags.entries().degradedReason())) {
            retainsFactsSinceNanos = OptionalLong.of(retainsFactsSinceNanos.orElse(removal.sinceNanos));
            return true;
        }
        return removals.awaitsReplacement(removal);
    }

    private boolean mayBeLost(HostMove move) {
        return mayBeLost(
                move.sinceNanos(),
                move.claimedTags()
                        .map(tag -> watches.listed(tag).found())
                        .filter(found -> found.failure().isEmpty())
                        .map(HostWatches.Hosts::reason)
                        .reduce(tags.entries().degradedReason(), DegradedReason::worst));
    }

    /** Returns whether the registry may merely have lost something, by the same rule as {@link DiscoveryCache}. */
    private boolean mayBeLost(long sinceNanos, DegradedReason reason) {
        Duration refillTime = tags.client().config().kept().refillTime();
        return isInGracePeriod
                || (reason == DegradedReason.INCOMPLETE && nanos.getAsLong() - sinceNanos < refillTime.toNanos());
    }

    /** Completes the moves whose new tags the published state has, and reads the other hosts' registrations. */
    void moveHosts(TagIndex ofState, TagIndex latest) {
        moves.values()
                .removeIf(move -> move.advance(ofState, tag -> mayLeave(move, tag, ofState, latest))
                        && !awaited.contains(move)
                        && move.claimedTags()
                                .noneMatch(tag ->
                                        watches.omits(tag, move.instance().id())));
        missing.ask(moves.values().stream()
                .filter(move -> move.departure().isEmpty())
                .map(HostMove::instance)
                .toList());
    }

    /**
     * Returns the hosts that have gone, and whose successors the published state has. They no longer count in disputes.
     *
     * @param lag the changes that the state lacks
     */
    Set<InstanceId> leaving(Lag lag) {
        order.advance(lag);
        return moves.values().stream()
                .filter(move -> move.departure().filter(left -> !left.isHeld()).isPresent())
                .map(move -> move.instance().id())
                .collect(Collectors.toSet());
    }

    /**
     * Drops the hosts that have gone, once their successors are in the answers.
     *
     * @param lag receives this class's reasons why the answers may be stale
     */
    void dropDeparted(Lag lag) {
        if (moves.values()
                .removeIf(
                        move -> move.departure().filter(left -> !left.isHeld()).isPresent())) {
            listener.run(); // removals may have waited for them
        }
        order.noteLag(lag);
        retainsFactsSinceNanos.ifPresent(lag::isStaleSince);
    }

    /**
     * Returns whether a host may leave a tag. A description's last host stays until the description has left the graph.
     * Otherwise a query for the lowest fee could select a provider without hosts.
     */
    private boolean mayLeave(HostMove move, String tag, TagIndex ofState, TagIndex latest) {
        return !watches.isWatched(tag)
                || !ofState.holds(tag)
                || !watches.listed(tag).found().instances().isEmpty()
                || (latest.holds(tag) && nanos.getAsLong() - move.sinceNanos() >= Lag.PATIENCE.toNanos());
    }

    /** Returns whether a removal waits for a host, and so will probably follow in a moment. */
    public boolean expectsRemovals() {
        return !awaited.isEmpty();
    }

    boolean isSettled() {
        return moves.values().isEmpty() && removals.isEmpty();
    }

    void close() {
        watches.close();
        tags.remove(removals.release(removal -> false));
    }
}
