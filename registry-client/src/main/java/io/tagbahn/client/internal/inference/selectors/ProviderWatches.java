// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.selectors;

import io.tagbahn.client.internal.inference.mirror.HostWatches;
import io.tagbahn.client.internal.inference.selectors.ProviderState.Hosts;
import io.tagbahn.client.internal.inference.selectors.ProviderState.Status;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.internal.local.PersistentMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Watches the tags of providers for all selectors of one namespace: those that are pinned, and the most recently used
 * of the others. Confined to the copy's thread.
 */
public final class ProviderWatches implements HostWatches.Subscriber {

    /** The most tags that stay watched although nothing pins them. */
    static final int UNPINNED_MAX = 2_000;

    private static final class Watched {
        final String tag;
        final boolean isOnDemand;
        Hosts hosts;
        Set<InstanceId> ids = Set.of();
        int pins;

        Watched(String tag, boolean isOnDemand, long nowNanos) {
            this.tag = tag;
            this.isOnDemand = isOnDemand;
            this.hosts = new Hosts(HostWatches.Hosts.NONE, Status.UNKNOWN, 0, new AtomicLong(nowNanos));
        }
    }

    /**
     * @param tags the number of watched tags that list the instance
     * @param sinceNanos since when some tag has listed it
     */
    private record Listing(Instance instance, int tags, long sinceNanos) {}

    private final HostWatches watches;
    private final ProviderChanges changes;
    private final LongSupplier nanos;
    private final Map<String, Watched> byTag = new HashMap<>();
    private final Map<String, List<Watched>> bySubject = new HashMap<>();
    private final Map<String, RegistryException> failures = new LinkedHashMap<>();
    private final Map<InstanceId, Listing> listings = new ConcurrentHashMap<>();

    /** The tags whose entries in {@link #snapshot} may be outdated. */
    private Set<String> changed = new HashSet<>();

    private PersistentMap<String, Hosts> snapshot = PersistentMap.empty();

    ProviderWatches(HostWatches watches, ProviderChanges changes, LongSupplier nanos) {
        this.watches = watches;
        this.changes = changes;
        this.nanos = nanos;
    }

    /**
     * Replaces the tags that one user keeps watched.
     *
     * @param isOnDemand whether the new tags may have been in the state for some time without being watched
     */
    void repin(Set<String> before, Set<String> after, boolean isOnDemand) {
        after.forEach(tag -> watched(tag, isOnDemand).pins++);
        before.forEach(tag -> watched(tag, isOnDemand).pins--);
    }

    /** Watches a tag without pinning it. */
    void watch(String tag) {
        watched(tag, /* isOnDemand= */ false).hosts.usedNanos().set(nanos.getAsLong());
    }

    private Watched watched(String tag, boolean isOnDemand) {
        Watched watched = byTag.get(tag);
        if (watched == null) {
            watched = new Watched(tag, isOnDemand, nanos.getAsLong());
            byTag.put(tag, watched);
            bySubject
                    .computeIfAbsent(HeldRemovals.subjectOf(tag), first -> new ArrayList<>(2))
                    .add(watched);
            watches.subscribe(tag, this).ifPresent(known -> hostsChanged(tag, known));
        }
        return watched;
    }

    @Override
    public void hostsChanged(String tag, HostWatches.Hosts found) {
        Watched watched = Objects.requireNonNull(byTag.get(tag));
        Hosts before = watched.hosts;
        watched.ids = found.instances().stream().map(Instance::id).collect(Collectors.toUnmodifiableSet());
        found.instances()
                .forEach(host -> listings.merge(
                        host.id(),
                        new Listing(host, 1, nanos.getAsLong()),
                        (known, one) -> new Listing(host, known.tags() + 1, known.sinceNanos())));
        unlist(before);
        before.found().instances().stream()
                .filter(host -> !watched.ids.contains(host.id()))
                .forEach(host -> changes.leaves(host, tag));
        boolean isVacant = watched.isOnDemand && watched.ids.isEmpty() && before.status() != Status.CURRENT;
        long sinceNanos = before.status() == Status.UNKNOWN ? nanos.getAsLong() : before.sinceNanos();
        watched.hosts = new Hosts(found, isVacant ? Status.VACANT : Status.CURRENT, sinceNanos, before.usedNanos());
        found.failure()
                .filter(failure -> !(failure instanceof NotReady))
                .ifPresentOrElse(failure -> failures.put(tag, failure), () -> failures.remove(tag));
        changed.add(tag);
        changes.hostsChanged(found, before.status() == Status.UNKNOWN);
    }

    /** Returns why the hosts of some tag cannot be kept current. A node that is still recovering does not count. */
    public Optional<RegistryException> failure() {
        return failures.values().stream().findFirst();
    }

    private void unlist(Hosts hosts) {
        for (Instance host : hosts.found().instances()) {
            listings.computeIfPresent(
                    host.id(),
                    (id, known) -> known.tags() == 1
                            ? null
                            : new Listing(known.instance(), known.tags() - 1, known.sinceNanos()));
        }
    }

    /** Starts a move for each host of a subject, because one of its tags has left the catalog. */
    void expectDepartures(String subject) {
        for (Watched watched : bySubject.getOrDefault(subject, List.of())) {
            watched.hosts.found().instances().forEach(host -> changes.leaves(host, watched.tag));
        }
    }

    /** Returns what the watches of a subject's tags list, as far as they know its hosts. */
    Stream<Hosts> listedFor(String subject) {
        return bySubject.getOrDefault(subject, List.of()).stream()
                .map(watched -> watched.hosts)
                .filter(hosts -> hosts.status() == Status.CURRENT);
    }

    /** Returns what the watch of a tag lists. */
    Hosts listed(String tag) {
        Watched watched = byTag.get(tag);
        return watched == null ? Hosts.UNKNOWN : watched.hosts;
    }

    boolean isLoading(String tag) {
        return isWatched(tag) && listed(tag).status() == Status.UNKNOWN;
    }

    boolean isWatched(String tag) {
        return byTag.containsKey(tag);
    }

    /** Returns whether a tag is watched, and its watch does not list a host. */
    boolean omits(String tag, InstanceId id) {
        Watched watched = byTag.get(tag);
        return watched != null && !watched.ids.contains(id);
    }

    /** Returns a host if it is under any tag. Thread-safe. */
    public Optional<Instance> find(InstanceId id) {
        return Optional.ofNullable(listings.get(id))
                .map(Listing::instance)
                .or(() -> changes.moveOf(id).map(HostMove::instance));
    }

    /** Returns whether a host has come under a tag after this time, having been under none. Thread-safe. */
    public boolean hasArrived(InstanceId id, long afterNanos) {
        Listing listing = listings.get(id);
        return listing != null && listing.sinceNanos() - afterNanos > 0;
    }

    /** Returns the hosts of each tag, including those that are moving. It is the same object until they change. */
    PersistentMap<String, Hosts> snapshot() {
        Map<String, List<HostMove>> claims = changes.movesBy(move ->
                move.claimedTags().filter(tag -> omits(tag, move.instance().id())));
        changed.addAll(claims.keySet());
        PersistentMap.Editor<String, Hosts> editor = snapshot.edit();
        boolean hasChanged = false;
        for (String tag : changed) {
            Hosts hosts = withClaims(listed(tag), claims.getOrDefault(tag, List.of()));
            hasChanged |= !hosts.equals(snapshot.getOrDefault(tag, Hosts.UNKNOWN));
            if (isWatched(tag)) {
                editor.put(tag, hosts);
            } else {
                editor.remove(tag);
            }
        }
        changed = new HashSet<>(claims.keySet());
        snapshot = hasChanged ? editor.build() : snapshot;
        return snapshot;
    }

    private static Hosts withClaims(Hosts listed, List<HostMove> claims) {
        if (claims.isEmpty()) {
            return listed;
        }
        Status status = claims.stream().anyMatch(HostMove::isRetained) ? Status.RETAINED : Status.MOVING;
        boolean isLost = listed.found().instances().isEmpty() && claims.stream().allMatch(HostMove::isRetained);
        return listed.with(
                Stream.concat(
                                listed.found().instances().stream(),
                                claims.stream().map(HostMove::instance))
                        .toList(),
                isLost ? Status.LOST : status,
                claims.stream().mapToLong(HostMove::sinceNanos).min().orElseThrow());
    }

    /** Stops watching the unpinned tags that no longer exist, and the least recently used beyond the limit. */
    void evict(Predicate<String> exists) {
        Set<String> claimed = changes.movesBy(HostMove::claimedTags).keySet();
        long nowNanos = nanos.getAsLong();
        Map<Watched, Long> idleNanos = new HashMap<>();
        for (Watched watched : List.copyOf(byTag.values())) {
            if (watched.pins > 0 || claimed.contains(watched.tag)) {
                continue;
            }
            if (exists.test(watched.tag)) {
                idleNanos.put(watched, nowNanos - watched.hosts.usedNanos().get());
            } else {
                forget(watched);
            }
        }
        if (idleNanos.size() > UNPINNED_MAX) {
            idleNanos.entrySet().stream()
                    .sorted(Map.Entry.comparingByValue())
                    .skip(UNPINNED_MAX)
                    .forEach(idle -> forget(idle.getKey()));
        }
    }

    private void forget(Watched watched) {
        byTag.remove(watched.tag);
        failures.remove(watched.tag);
        bySubject.computeIfPresent(
                HeldRemovals.subjectOf(watched.tag),
                (subject, all) -> all.remove(watched) && all.isEmpty() ? null : all);
        unlist(watched.hosts);
        changed.add(watched.tag);
        watches.unsubscribe(watched.tag, this);
    }

    void close() {
        List.copyOf(byTag.values()).forEach(this::forget);
    }
}
