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
import java.util.function.DoubleSupplier;

/**
 * The services that are smaller than they have been in the last hour, and so may grow on a full node. Writer only.
 *
 * <p>Only the owners of a service's name see all its instances, so only their answers count. A service at its full size takes no
 * memory here. When there are too many others, the namespace that has most forgets the one that has been unchanged longest.
 *
 * <p>A service stops when only a reserve of the room for copies is left, so that the others can still replace their instances. One
 * that finds less than twice the reserve may take half of what it finds. The room is measured as a fraction between 0 and 1.
 */
final class ShrunkServices {

    /** How long after a permission the writes that it has admitted may arrive. */
    private static final Duration ARRIVAL_MAX = Duration.ofSeconds(10);

    /** The size of an entry. Counting entries instead of their characters keeps a write's cost constant. */
    private static final int ENTRY_SIZE = 200;

    /** The part of the room for copies that one service leaves to the others. */
    private static final double RESERVE = 1.0 / 8;

    /** How far a service is below its greatest size. Negative if concurrent writes have taken it beyond. */
    private static final class Shortfall {
        private long inThisPeriod;
        private long inLastPeriod;
        private boolean isRegaining;
        private long permittedNanos;

        /** The room that the service must leave. */
        private float floor;

        /** Whether the floor takes account of the room that the service found when it began to return. */
        private boolean hasReturned;

        /** Whether the service has freed room since it last asked for some. */
        private boolean hasFreedRoom;

        long amount() {
            return Math.max(inThisPeriod, inLastPeriod);
        }
    }

    private final int servicesMax;
    private final DoubleSupplier roomLeft;

    /** By namespace and by the hash of the service's name. */
    private final Map<Namespace, Map<Long, Shortfall>> shortfalls = new HashMap<>();

    private int count;
    private long nowNanos;

    /** @param roomLeft supplies the unused part of this node's room for copies */
    ShrunkServices(int servicesMax, DoubleSupplier roomLeft) {
        this.servicesMax = servicesMax;
        this.roomLeft = roomLeft;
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
        if (amount < 0 && shortfall.amount() <= 0) {
            // The room that a service frees from now on lies above its floor, so it can take all of that back.
            shortfall.floor = (float) Math.min(RESERVE, roomLeft.getAsDouble() / 2);
            shortfall.hasReturned = false;
        }
        shortfall.hasFreedRoom |= amount < 0;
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

    /**
     * Returns true if the service is below its size, and has not taken its share of the room. The write that it makes next may be
     * larger than the difference.
     *
     * @param roomElsewhere the least room that another node has left
     */
    boolean mayRegain(Namespace namespace, ServiceName service, double roomElsewhere) {
        Shortfall shortfall = servicesOf(namespace).get(ContentHash.of(service.value()));
        if (shortfall == null || shortfall.amount() <= 0) {
            return false;
        }
        double room = Math.min(roomLeft.getAsDouble(), roomElsewhere);
        // A service that has freed room and is still below its floor has lost that room to others.
        // It gets a lower floor, or each step of its deploy would cost it an instance.
        if (!shortfall.hasReturned || (shortfall.hasFreedRoom && room < shortfall.floor)) {
            shortfall.floor = (float) Math.min(shortfall.floor, room / 2);
            shortfall.hasReturned = true;
        }
        shortfall.hasFreedRoom = false;
        if (room < shortfall.floor) {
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
