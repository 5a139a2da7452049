// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.Ranking;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Locality;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.RankedInstance;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.model.Unreachable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the list of known hosts and decides which of them take calls. A host keeps its statistics for as long as it is
 * listed, so a list change does not reset the others.
 */
class HostRoster implements HostFeed.Sink {

    /** Hosts beyond this number are ignored. */
    static final int HOSTS_MAX = 100_000;

    private static final Logger log = LoggerFactory.getLogger(HostRoster.class);

    private final Locality here;
    private final CallerConfig config;
    private final LongSupplier nanos;
    private final CallerCounters counters;
    private final HostPool pool;
    private final CompletableFuture<HostRoster> first = new CompletableFuture<>();
    private volatile BooleanSupplier isCatchingUp = () -> false;
    private volatile boolean isComplete = true;
    private volatile HostSet hosts = HostSet.UNKNOWN;
    private volatile Optional<RegistryException> lastFailure = Optional.empty();

    @GuardedBy("this")
    private Map<InstanceId, TrackedHost> tracked = new LinkedHashMap<>();

    @GuardedBy("this")
    private final HostGroups groups = new HostGroups(host -> tierOf(host.instance()));
    /** The list whose instances are exactly the tracked ones, or an empty list. */
    @GuardedBy("this")
    private List<Instance> applied = List.of();

    @GuardedBy("this")
    private Collection<Instance> newest = List.of();

    @GuardedBy("this")
    private boolean isClosed;

    @GuardedBy("this")
    private Ranking ranking = Ranking.NONE;

    @GuardedBy("this")
    private Ranking nextRanking = Ranking.NONE;

    @GuardedBy("this")
    private List<List<TrackedHost>> backups = List.of();

    @GuardedBy("this")
    private Optional<Long> emptyAtNanos = Optional.empty();

    /** The number of prefer terms that each host met in the newest ranked list. */
    @GuardedBy("this")
    private Map<InstanceId, Integer> preferred = Map.of();

    @GuardedBy("this")
    private final RecoveryWindow recovery;
    /** The newest complete list, if it arrived too soon after an outage to remove hosts. */
    @GuardedBy("this")
    private Optional<List<Instance>> deferred = Optional.empty();

    HostRoster(CallerConfig config, LongSupplier nanos, CallerCounters counters) {
        this(config, nanos, counters, new HostPool(config, nanos, counters));
    }

    HostRoster(CallerConfig config, LongSupplier nanos, CallerCounters counters, HostPool pool) {
        this.here = config.spread().here();
        this.config = config;
        this.nanos = nanos;
        this.counters = counters;
        this.recovery = new RecoveryWindow(config.spread().keepWhenEmpty());
        this.pool = pool;
    }

    void catchUpWhile(BooleanSupplier hasUnreadChanges) {
        isCatchingUp = hasUnreadChanges;
    }

    /** Returns whether newer hosts may be on their way. Read it before {@link #hosts}. */
    boolean isCatchingUp() {
        return isCatchingUp.getAsBoolean();
    }

    /** Returns whether some hosts may be listed only because the registry may have lost them. */
    boolean mayHaveDeadHosts() {
        return !isComplete || !retained().isEmpty();
    }

    HostSet hosts() {
        return hosts;
    }

    /** Returns a future that completes with this roster once it has its first host list. */
    CompletableFuture<HostRoster> first() {
        return first;
    }

    /** Returns whether the first list arrives in time. If not, it throws the feed's last error, unless that is temporary. */
    boolean awaitFirst(Duration timeout) throws InterruptedException {
        try {
            first.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException | ExecutionException e) {
            RegistryException error = lastFailure.orElse(null);
            if (error instanceof Unauthorized || error instanceof NotFound || error instanceof InvalidArgument) {
                throw error.withCurrentStack();
            }
            return false;
        }
    }

    @Override
    public void unavailable(RegistryException why) {
        lastFailure = Optional.of(why);
        if (why instanceof Unreachable || why instanceof OutcomeUnknown || why instanceof NotReady) {
            outage();
        }
    }

    /** Returns the feed's last error, which explains why the first list is missing. */
    Optional<RegistryException> lastFailure() {
        return lastFailure;
    }

    /** Sets the ranking that takes effect with the next list. */
    @Override
    public synchronized void ranking(Ranking next) {
        nextRanking = next;
    }

    /**
     * Applies a list from the registry. An incomplete list only adds hosts. An empty list takes effect only after
     * {@code keepWhenEmpty}, because a restarted registry is more likely than all instances ending at once.
     */
    @Override
    public synchronized void listed(Collection<Instance> instances, boolean complete) {
        long now = nanos.getAsLong();
        newest = instances;
        isComplete = complete;
        recovery.recordResponse(now);
        boolean hasNewRanking = applyRanking(now);
        boolean keeps = !tracked.isEmpty() && !config.spread().keepWhenEmpty().isZero();
        if (instances.isEmpty() && (!complete || keeps)) {
            if (complete && emptyAtNanos.isEmpty()) {
                emptyAtNanos = Optional.of(now);
                counters.publishLater(new CallEvent.HostsKept(tracked.size()));
            }
            if (hasNewRanking && hosts.known()) {
                publish();
            }
            return;
        }
        emptyAtNanos = Optional.empty();
        boolean recovering = recovery.isActive(now);
        deferred = complete && recovering ? Optional.of(List.copyOf(instances)) : Optional.empty();
        replace(instances, complete && !recovering, now);
    }

    /** Returns whether the ranking has changed. Backups need no grace period here, because the copy gives them one. */
    @GuardedBy("this")
    private boolean applyRanking(long now) {
        if (isClosed || nextRanking.equals(ranking)) {
            return false;
        }
        ranking = nextRanking;
        List<List<TrackedHost>> former = backups;
        backups = ranking.filter(Instance::canTakeCalls).backups().stream()
                .map(tier -> tier.stream()
                        .limit(HOSTS_MAX)
                        .map(instance -> pool.acquire(instance, /* isLate= */ false, now))
                        .toList())
                .toList();
        former.forEach(tier -> tier.forEach(host -> pool.release(host, now)));
        return true;
    }

    /** Like {@link #listed}. Hosts that meet more prefer terms, or have a higher score, come before nearer ones. */
    @Override
    public synchronized void ranked(List<RankedInstance> instances, boolean complete) {
        if (!instances.isEmpty()) {
            preferred = preferredById(instances);
            applied = List.of(); // any host may be in another tier now
        }
        listed(instances.stream().map(RankedInstance::instance).toList(), complete);
    }

    /** Returns how strongly each instance is preferred: the number of lower scores, or else of prefer terms met. */
    static Map<InstanceId, Integer> preferredById(List<RankedInstance> instances) {
        double[] scores = instances.stream()
                .flatMapToDouble(each -> each.score().stream())
                .distinct()
                .sorted()
                .toArray();
        return instances.stream()
                .collect(Collectors.toMap(
                        each -> each.instance().id(),
                        each -> each.score().isPresent()
                                ? Arrays.binarySearch(scores, each.score().getAsDouble())
                                : each.preferred(),
                        Math::max));
    }

    /** Returns a host's tier: lower for a more strongly preferred host, and then for a nearer host. */
    private synchronized int tierOf(Instance instance) {
        return here.distanceTo(instance.locality()) - HostSet.TIERS * preferred.getOrDefault(instance.id(), 0);
    }

    /**
     * Records that the registry is unreachable. It may come back knowing only the instances that have registered again.
     * So that the first of them does not get all calls, lists remove no hosts for a while.
     */
    synchronized void outage() {
        recovery.recordFailure(nanos.getAsLong());
    }

    /** Like {@link #outage}, for a registry that is known to have restarted. */
    @Override
    public synchronized void restarted() {
        recovery.recordRestart(nanos.getAsLong());
    }

    @Override
    public synchronized List<Instance> retained() {
        if (tracked.size() <= newest.size()) {
            return List.of();
        }
        Set<InstanceId> listed = newest.stream().map(Instance::id).collect(Collectors.toSet());
        return tracked.values().stream()
                .map(TrackedHost::instance)
                .filter(instance -> !listed.contains(instance.id()))
                .toList();
    }

    @Override
    public synchronized void withdrawn(Set<InstanceId> ids) {
        List<Instance> kept = tracked.values().stream()
                .map(TrackedHost::instance)
                .filter(instance -> !ids.contains(instance.id()))
                .toList();
        if (kept.size() < tracked.size()) {
            deferred = deferred.map(listed -> listed.stream()
                    .filter(instance -> !ids.contains(instance.id()))
                    .toList());
            replace(kept, true, nanos.getAsLong());
        }
    }

    @GuardedBy("this")
    private void replace(Collection<Instance> instances, boolean complete, long now) {
        if (isClosed) {
            return;
        }
        List<Instance> list = List.copyOf(instances);
        Optional<InstanceChanges> changes =
                complete && list.size() <= HOSTS_MAX ? InstanceChanges.between(applied, list) : Optional.empty();
        int before = tracked.size();
        int added = changes.isPresent() ? apply(changes.get(), now) : rebuild(list, complete, now);
        int removed = before - (tracked.size() - added);
        applied = complete && tracked.size() == list.size() ? list : List.of();
        if (added > 0 || removed > 0) {
            counters.publishLater(new CallEvent.HostsChanged(tracked.size(), added, removed));
        }
        log.debug("{} hosts known, {} listed, {} new", tracked.size(), list.size(), added);
    }

    /** Updates only the hosts that have changed, and returns the number of new ones. */
    @GuardedBy("this")
    private int apply(InstanceChanges changes, long now) {
        Map<InstanceId, TrackedHost> unlisted = new HashMap<>();
        changes.removed().forEach(instance -> unlisted.put(instance.id(), tracked.remove(instance.id())));
        unlisted.values().forEach(groups::remove);
        int added = 0;
        for (Instance instance : changes.added()) {
            TrackedHost host = unlisted.get(instance.id());
            if (host == null || !isAt(host, instance)) {
                host = admit(instance, now);
                added++;
            } else {
                unlisted.remove(instance.id());
            }
            host.update(instance, here.distanceTo(instance.locality()));
            TrackedHost duplicate = tracked.put(instance.id(), host);
            if (duplicate != null) {
                groups.remove(duplicate);
                pool.release(duplicate, now);
            }
            groups.add(host);
        }
        unlisted.values().forEach(host -> pool.release(host, now));
        publish();
        return added;
    }

    /** Goes through a whole list, and returns the number of new hosts. */
    @GuardedBy("this")
    private int rebuild(List<Instance> instances, boolean complete, long now) {
        Map<InstanceId, TrackedHost> next = new LinkedHashMap<>();
        int added = 0;
        for (Instance instance : instances) {
            if (next.size() == HOSTS_MAX) {
                log.warn("the registry lists {} hosts; using only the first {}", instances.size(), HOSTS_MAX);
                break;
            }
            if (next.containsKey(instance.id())) {
                continue;
            }
            TrackedHost host = tracked.get(instance.id());
            if (host == null || !isAt(host, instance)) {
                host = admit(instance, now);
                added++;
            }
            host.update(instance, here.distanceTo(instance.locality()));
            next.put(instance.id(), host);
        }
        if (!complete
                && !Origins.differ(
                        tracked.values().stream()
                                .limit(1)
                                .map(TrackedHost::instance)
                                .toList(),
                        instances)) {
            tracked.forEach(next::putIfAbsent);
        }
        tracked.forEach((id, host) -> {
            if (!host.equals(next.get(id))) {
                pool.release(host, now);
            }
        });
        tracked = next;
        regroup();
        return added;
    }

    /** The hosts of the first list need no slow start. */
    @GuardedBy("this")
    private TrackedHost admit(Instance instance, long now) {
        return pool.acquire(instance, hosts.known() && !tracked.isEmpty(), now);
    }

    private static boolean isAt(TrackedHost host, Instance instance) {
        return host.instance().address().equals(instance.address())
                && host.instance().namespace().equals(instance.namespace());
    }

    /** Periodic maintenance: removes hosts whose grace period is over. */
    synchronized void sweep() {
        long now = nanos.getAsLong();
        Duration keep = config.spread().keepWhenEmpty();
        if (deferred.isPresent() && !recovery.isActive(now)) {
            replace(deferred.get(), true, now);
            deferred = Optional.empty();
        }
        if (emptyAtNanos.isPresent() && now - emptyAtNanos.get() >= keep.toNanos() && !recovery.isActive(now)) {
            emptyAtNanos = Optional.empty();
            replace(List.of(), true, now);
        }
    }

    /** Returns the groups of hosts that share calls, and so can be compared. */
    synchronized List<List<TrackedHost>> peerGroups() {
        return Stream.concat(Stream.of(members()), backups.stream()).toList();
    }

    /** Applies the pool's ejections. */
    synchronized void ejectionsChanged() {
        if (hosts.known()) {
            regroup();
        }
    }

    @GuardedBy("this")
    private void regroup() {
        groups.clear();
        tracked.values().forEach(groups::add);
        publish();
    }

    @GuardedBy("this")
    private void publish() {
        List<HostSet> backupSets = new ArrayList<>();
        for (List<TrackedHost> tier : backups) {
            HostGroups byDistance = new HostGroups(TrackedHost::distance);
            tier.forEach(byDistance::add);
            backupSets.add(byDistance.snapshot(pool::turnOf, pool.turnOfAll()));
        }
        HostSet now = groups.snapshot(pool::turnOf, pool.turnOfAll()).withBackups(backupSets, ranking);
        hosts = now;
        first.complete(this);
    }

    /** Returns the hosts to the pool, and ignores all further changes. Calls in flight keep the last snapshot. */
    synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            peerGroups().forEach(peers -> peers.forEach(host -> pool.release(host, nanos.getAsLong())));
        }
    }

    /** Returns all known hosts but the backups. */
    synchronized List<TrackedHost> members() {
        return tracked.values().stream().toList();
    }
}
