// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * The transmit-limited broadcast queue. It has the newest claim about each member; claims with the fewest transmissions
 * go first, and among those the most recent.
 */
final class GossipQueue {

    // Items are never compared by value; their order number identifies them.
    @SuppressWarnings("ArrayRecordComponent")
    private record Item(byte[] encoded, String subject, int transmits, long order) {}

    private static final Comparator<Item> FEWEST_TRANSMITS_THEN_LATEST =
            Comparator.comparingInt(Item::transmits).thenComparing(Item::order, Comparator.reverseOrder());

    private static final int SKIPS_MAX = 4;

    private final int claimsMax;
    private final Counters counters;
    private final TreeSet<Item> items = new TreeSet<>(FEWEST_TRANSMITS_THEN_LATEST);
    private final Map<String, Item> bySubject = new HashMap<>();
    private long nextOrder;

    GossipQueue(int claimsMax, Counters counters) {
        this.claimsMax = claimsMax;
        this.counters = counters;
    }

    boolean isEmpty() {
        return items.isEmpty();
    }

    int size() {
        return items.size();
    }

    /** Queues a claim, replacing any earlier one about the same member. */
    void put(Claim claim) {
        drop(claim.subject());
        add(new Item(PacketCodec.encode(claim), claim.subject(), 0, nextOrder++));
        if (items.size() > claimsMax) {
            drop(items.last().subject());
            counters.increment(SwimCounter.GOSSIP_DROPPED);
        }
    }

    void drop(String subject) {
        Item item = bySubject.remove(subject);
        if (item != null) {
            items.remove(item);
        }
    }

    /** Returns how often the claim about this member was sent, or {@code transmitsMax} if none is queued. */
    int transmitCount(String subject, int transmitsMax) {
        Item item = bySubject.get(subject);
        return item == null ? transmitsMax : item.transmits();
    }

    /**
     * Returns encoded claims that fit into {@code bytes} and counts one transmission for each. A claim leaves the queue
     * after {@code transmitsMax} transmissions.
     */
    List<byte[]> take(int bytes, int transmitsMax) {
        List<Item> taken = new ArrayList<>();
        int rest = bytes;
        int skips = 0;
        for (Item item : items) {
            if (item.encoded().length <= rest) {
                taken.add(item);
                rest -= item.encoded().length;
            } else if (++skips == SKIPS_MAX) {
                break; // Searching further costs more than the remaining space is worth.
            }
        }
        List<byte[]> encoded = new ArrayList<>(taken.size());
        for (Item item : taken) {
            encoded.add(item.encoded());
            items.remove(item);
            bySubject.remove(item.subject());
            if (item.transmits() + 1 < transmitsMax) {
                add(new Item(item.encoded(), item.subject(), item.transmits() + 1, item.order()));
            }
        }
        return encoded;
    }

    private void add(Item item) {
        items.add(item);
        bySubject.put(item.subject(), item);
    }
}
