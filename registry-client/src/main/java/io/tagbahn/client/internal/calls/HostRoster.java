// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.calls.CallEvent;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.internal.hosts.InstanceChanges;
import io.tagbahn.client.internal.hosts.Ranking;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Locality;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Unauthorized;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the hosts of a feed, and groups them for the picker. A host keeps its statistics for as long as it is
 * listed, so a list change does not reset the others.
 */
final class HostRoster implements HostFeed.Sink {

    /** Hosts beyond this number are ignored. */
    static final int HOSTS_MAX = 100_000;

    private static final Logger log = LoggerFactory.getLogger(HostRoster.class);

    private final Locality here;

    private final LongSupplier nanos;
    private final CallerCounters counters;
    private final HostPool pool;
    private final CompletableFuture<HostRoster> first = new CompletableFuture<>();
    private volatile LongPredicate isCatchingUp = atNanos -> false;

    private volatile HostSet hosts = HostSet.UNKNOWN;
    private volatile Optional<RegistryException> lastFailure = Optional.empty();

    @GuardedBy("this")
    private Map<InstanceId, TrackedHost> tracked = new LinkedHashMap<>();

    @GuardedBy("this")
    private final HostGroups groups = new HostGroups();
    /** The list whose instances are exactly the tracked ones, or an empty list. */
    @GuardedBy("this")
    private List<Instance> applied = List.of();

    @GuardedBy("this")
    private boolean isClosed;

    @GuardedBy("this")
    private Ranking ranking = Ranking.NONE;

    @GuardedBy("this")
    private List<List<TrackedHost>> backups = List.of();

    @GuardedBy("this")
    private boolean hasOnlyRetained;

    @GuardedBy("this")
    private boolean succeedsAnother;

    /** How strongly the newest list prefers each host. */
    @GuardedBy("this")
    private Map<InstanceId, Integer> preferred = Map.of();

    HostRoster(CallerConfig config, LongSupplier nanos, CallerCounters counters, HostPool pool) {
        this.here = config.spread().here();

        this.nanos = nanos;
        this.counters = counters;

        this.pool = pool;
    }

    /** Notes that an earlier roster had hosts for the same calls. */
    synchronized void succeedAnother() {
        succeedsAnother = true;
    }

    void catchUpWhile(LongPredicate hasUnreadChanges) {
        isCatchingUp = hasUnreadChanges;
    }

    /** Returns whether hosts that had changed by this time may be on their way. Read it before {@link #hosts}. */
    boolean isCatchingUp(long atNanos) {
        return isCatchingUp.test(atNanos);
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
    }

    /** Returns the feed's last error, which explains why the first list is missing. */
    Optional<RegistryException> lastFailure() {
        return lastFailure;
    }

    /** Applies a list. Calls keep waiting for the first one while it is empty and incomplete. */
    @Override
    public synchronized void listed(HostList next) {
        if (isClosed || (next.hosts().isEmpty() && !next.isComplete() && !hosts.known())) {
            return;
        }
        long now = nanos.getAsLong();
        boolean hadOnlyRetained = hasOnlyRetained;
        hasOnlyRetained = next.retained() > 0 && next.retained() == next.hosts().size();
        if (hasOnlyRetained && !hadOnlyRetained && next.isComplete()) {
            counters.publishLater(new CallEvent.HostsKept(next.retained()));
        }
        if (!preferred.equals(next.preferred())) {
            preferred = next.preferred();
            applied = List.of(); // any host may be in another tier now
        }
        if (!ranking.equals(next.ranking())) {
            applyRanking(next.ranking(), now);
        }
        replace(List.copyOf(ranking.withoutBackups(next.hosts())), now);
    }

    @GuardedBy("this")
    private void applyRanking(Ranking next, long now) {
        ranking = next;
        List<List<TrackedHost>> former = backups;
        backups = ranking.filter(Instance::canTakeCalls).backups().stream()
                .map(tier -> tier.stream()
                        .limit(HOSTS_MAX)
                        .map(instance -> pool.acquire(instance, /* isLate= */ false, now))
                        .toList())
                .toList();
        former.forEach(tier -> tier.forEach(host -> pool.release(host, now)));
    }

    @GuardedBy("this")
    private void update(TrackedHost host, Instance instance) {
        host.update(instance, here.distanceTo(instance.locality()));
        host.prefer(preferred.getOrDefault(instance.id(), 0));
    }

    @GuardedBy("this")
    private void replace(List<Instance> list, long now) {
        Optional<InstanceChanges> changes =
                list.size() <= HOSTS_MAX ? InstanceChanges.between(applied, list) : Optional.empty();
        int before = tracked.size();
        int added = changes.isPresent() ? apply(changes.get(), now) : rebuild(list, now);
        int removed = before - (tracked.size() - added);
        applied = tracked.size() == list.size() ? list : List.of();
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
            update(host, instance);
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
    private int rebuild(List<Instance> instances, long now) {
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
            update(host, instance);
            next.put(instance.id(), host);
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

    /** The hosts of the very first list need no slow start. */
    @GuardedBy("this")
    private TrackedHost admit(Instance instance, long now) {
        return pool.acquire(instance, succeedsAnother || (hosts.known() && !tracked.isEmpty()), now);
    }

    private static boolean isAt(TrackedHost host, Instance instance) {
        return host.instance().address().equals(instance.address())
                && host.instance().namespace().equals(instance.namespace());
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
            HostGroups byDistance = new HostGroups();
            tier.forEach(byDistance::add);
            backupSets.add(byDistance.snapshot(pool::turnOf, pool.turnOfAll()));
        }
        hosts = groups.snapshot(pool::turnOf, pool.turnOfAll()).withBackups(backupSets, ranking);
        first.complete(this);
    }

    /** Shows the hosts of a closed roster with the same list, and tracks none itself. */
    synchronized void reuse(HostSet set, Ranking rows) {
        isClosed = true;
        hosts = set.withBackups(set.backups(), rows);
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
