// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.InstanceCounts;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.protocol.GroupCount;
import io.tagbahn.server.protocol.InstanceGroup;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Follows the health of a store's records, so that listings need not scan them. It has the records that are not {@code UP}, and
 * the counts of each service. Writer only.
 *
 * <p>The counts cover a share of the records, because only one home may count each. When the share changes, they are unknown
 * until the next ticks have counted every bucket again.
 */
public final class HealthIndex {

    /** A service's tally, its counts, and its entries in both maps. */
    private static final int SERVICE_BYTES = 240;

    /** The number of instances after which one tick stops counting at the end of the bucket. */
    private static final int RECOUNTED_PER_TICK = 1_000;

    /** The counts of one service. */
    static final class Tally {
        private final String service;
        private InstanceCounts counts = InstanceCounts.NONE;

        private Tally(String service) {
            this.service = service;
        }
    }

    /** A record in this table has no view for lookups, whose bytes are counted for it nevertheless. */
    private final InstanceTable notUp = new InstanceTable();

    private final Map<Namespace, Map<String, Tally>> tallies = new HashMap<>();

    /** The last result of {@link #counts} for each namespace, until one of its tallies changes. */
    private final Map<Namespace, Map<InstanceGroup, GroupCount>> results = new HashMap<>();

    private final StoreState state;

    /** Null until the counts are first needed. */
    private @Nullable Predicate<InstanceId> share;

    /** The first bucket that has yet to be counted for the share. */
    private int nextBucket = Buckets.COUNT;

    HealthIndex(StoreState state) {
        this.state = state;
    }

    /** Call after any change that may affect an instance's service or health, or whether this node has its record. */
    void update(StoredInstance stored) {
        InstanceHealth health =
                InstanceHealth.of(stored.instance(), state.overrides.newest(stored.id()), stored.verdict());
        if (!stored.isHome() || health.status() == InstanceStatus.UP) {
            notUp.remove(stored.id());
        } else if (notUp.get(stored.id()) == null) {
            notUp.add(stored);
        }
        count(
                stored,
                stored.isHome() && share != null && share.test(stored.id()) ? health.asCounts() : InstanceCounts.NONE);
    }

    private void count(StoredInstance stored, InstanceCounts part) {
        Tally before = stored.tally();
        InstanceCounts partBefore = stored.counted();
        if (part.equals(partBefore) && (before == null || before.service.equals(stored.service()))) {
            return;
        }
        results.remove(StoreKeys.namespace(stored.id()));
        Tally tally = part.total() == 0 ? null : tallyOf(stored);
        stored.countIn(tally, part);
        if (tally != null) {
            tally.counts = tally.counts.plus(part);
        }
        if (before != null) {
            subtract(before, partBefore, stored.id());
        }
    }

    private Tally tallyOf(StoredInstance stored) {
        return tallies.computeIfAbsent(StoreKeys.namespace(stored.id()), first -> new HashMap<>())
                .computeIfAbsent(stored.service(), service -> {
                    state.capacity.memory.add(stored.id(), SERVICE_BYTES);
                    return new Tally(service);
                });
    }

    private void subtract(Tally tally, InstanceCounts part, InstanceId id) {
        InstanceCounts all = tally.counts;
        tally.counts = new InstanceCounts(
                all.up() - part.up(),
                all.failing() - part.failing(),
                all.draining() - part.draining(),
                all.outOfService() - part.outOfService(),
                all.zeroWeight() - part.zeroWeight());
        if (tally.counts.total() == 0) {
            state.capacity.memory.add(id, -SERVICE_BYTES);
            tallies.computeIfPresent(StoreKeys.namespace(id), (namespace, services) -> {
                services.remove(tally.service);
                return services.isEmpty() ? null : services;
            });
        }
    }

    /** Returns a reader of the records that are not {@code UP}, in one namespace or in all. */
    public BucketScan scanNotUp(Optional<Namespace> namespace) {
        return new BucketScan(state, notUp, namespace);
    }

    /**
     * Returns the counts of each service that has records in a share. If they are not known yet, it returns nothing, and the
     * next ticks count them.
     *
     * @param wanted equal shares must select the same ids
     */
    public Optional<Map<InstanceGroup, GroupCount>> counts(Namespace namespace, Predicate<InstanceId> wanted) {
        if (!wanted.equals(share)) {
            share = wanted;
            nextBucket = 0;
        }
        if (nextBucket < Buckets.COUNT) {
            return Optional.empty();
        }
        Map<String, Tally> services = tallies.get(namespace);
        return Optional.of(services == null ? Map.of() : results.computeIfAbsent(namespace, first -> copy(services)));
    }

    private static Map<InstanceGroup, GroupCount> copy(Map<String, Tally> services) {
        Map<InstanceGroup, GroupCount> counts = HashMap.newHashMap(services.size());
        services.forEach((service, tally) -> counts.put(InstanceGroup.of(service), new GroupCount(tally.counts, 0)));
        return Collections.unmodifiableMap(counts);
    }

    /** Counts some more buckets for a new share, and returns true if any remain. */
    public boolean recount() {
        for (int counted = 0; nextBucket < Buckets.COUNT && counted < RECOUNTED_PER_TICK; nextBucket++) {
            state.forEach(nextBucket, this::update);
            counted += state.instanceCount(nextBucket);
        }
        return nextBucket < Buckets.COUNT;
    }
}
