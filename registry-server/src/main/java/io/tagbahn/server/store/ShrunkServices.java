// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.StoreKeys;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The services that are smaller than they have been in the last hour, and so may grow on a full node. Writer only.
 *
 * <p>Only the owners of a service's name see all its instances, so only their answers count. A service at its full size takes no
 * memory here. When there are too many others, the namespace that has most forgets the one that has been unchanged longest.
 */
final class ShrunkServices {

    /** How long after a permission the writes that it has admitted may arrive. */
    private static final Duration ARRIVAL_MAX = Duration.ofSeconds(10);

    /** The size of an entry. Counting entries instead of their characters keeps a write's cost constant. */
    private static final int ENTRY_SIZE = 200;

    /** How far a service is below its greatest size. Negative if concurrent writes have taken it beyond. */
    private static final class Shortfall {
        private long inThisPeriod;
        private long inLastPeriod;
        private boolean isRegaining;
        private long permittedNanos;

        long amount() {
            return Math.max(inThisPeriod, inLastPeriod);
        }
    }

    private final int servicesMax;

    /** By namespace and by the hash of the service's name. */
    private final Map<Namespace, Map<Long, Shortfall>> shortfalls = new HashMap<>();

    private int count;
    private long nowNanos;

    ShrunkServices(int servicesMax) {
        this.servicesMax = servicesMax;
    }

    /** Returns an instance's share of its service's size. It does not depend on whether this node is a home of the id. */
    static long sizeOf(StoredInstance stored) {
        return StoredBytes.ofInstance(stored.instance()) + (long) ENTRY_SIZE * stored.posted().length;
    }

    /** Records that the service of a stored instance has grown, or shrunk if the amount is negative. */
    void add(Instance instance, long amount) {
        if (amount == 0 || (amount > 0 && count == 0)) {
            return;
        }
        Namespace namespace = StoreKeys.namespace(instance.id());
        long key = ContentHash.of(instance.serviceName().value());
        Map<Long, Shortfall> services = servicesOf(namespace);
        Shortfall shortfall = services.get(key);
        if (shortfall == null) {
            if (amount > 0) {
                return;
            }
            if (count >= servicesMax) {
                evict(namespace);
            }
            shortfall = new Shortfall();
            shortfalls
                    .computeIfAbsent(namespace, first -> new LinkedHashMap<>(4, 0.75f, true))
                    .put(key, shortfall);
            count++;
        }
        shortfall.inThisPeriod -= amount;
        shortfall.inLastPeriod -= amount;
        // What a service takes while it regains its size must not raise that size, or a runaway could grow step by
        // step.
        if (amount > 0 && !(shortfall.isRegaining && nowNanos - shortfall.permittedNanos < ARRIVAL_MAX.toNanos())) {
            shortfall.inThisPeriod = Math.max(0, shortfall.inThisPeriod);
            if (shortfall.amount() == 0) {
                remove(namespace, key);
            }
        }
    }

    private Map<Long, Shortfall> servicesOf(Namespace namespace) {
        return shortfalls.getOrDefault(namespace, Map.of());
    }

    private void evict(Namespace adding) {
        Namespace namespace = servicesOf(adding).size() >= count / shortfalls.size()
                ? adding
                : Collections.max(
                        shortfalls.keySet(),
                        Comparator.comparingInt(each -> servicesOf(each).size()));
        remove(namespace, servicesOf(namespace).keySet().iterator().next());
    }

    private void remove(Namespace namespace, long key) {
        Map<Long, Shortfall> services = servicesOf(namespace);
        services.remove(key);
        count--;
        if (services.isEmpty()) {
            shortfalls.remove(namespace);
        }
    }

    /** Returns true if the service is below its size. The write that it makes next may be larger than the difference. */
    boolean mayRegain(Namespace namespace, ServiceName service) {
        Shortfall shortfall = servicesOf(namespace).get(ContentHash.of(service.value()));
        if (shortfall == null || shortfall.amount() <= 0) {
            return false;
        }
        shortfall.isRegaining = true;
        shortfall.permittedNanos = nowNanos;
        return true;
    }

    void tick(long nanos) {
        nowNanos = nanos;
    }

    /** Begins a new period, and forgets the sizes from before the one that ends. */
    void age() {
        for (Map<Long, Shortfall> services : shortfalls.values()) {
            services.values().removeIf(shortfall -> shortfall.inThisPeriod <= 0);
            for (Shortfall shortfall : services.values()) {
                shortfall.inLastPeriod = shortfall.inThisPeriod;
                shortfall.inThisPeriod = 0;
            }
        }
        shortfalls.values().removeIf(Map::isEmpty);
        count = shortfalls.values().stream().mapToInt(Map::size).sum();
    }
}
