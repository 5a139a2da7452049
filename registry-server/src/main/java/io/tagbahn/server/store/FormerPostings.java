// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.limits.HeapShare;
import io.tagbahn.server.protocol.RetaggedInstances;
import io.tagbahn.server.protocol.RetaggedInstances.Drop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The postings that changes of tags have recently removed. The store's writer changes them, and any thread may read them.
 *
 * <p>A posting is added here before it is removed from the {@link Postings}. A reader that looks here afterwards thus finds the
 * instance in at least one of the two.
 */
public final class FormerPostings {

    /** Covers the time that a write takes to reach all owners, plus that of a slow request. */
    static final Duration RETENTION = Duration.ofSeconds(10);

    static final int POSTINGS_MAX = 20_000;

    /** One write that has dropped tags of an instance. */
    private static final class Removal {
        private final InstanceId id;
        private final long generation;
        private final long write;

        /** The time of the first tick after the removal, once {@link #isTimed}. */
        private long removedNanos;

        private volatile boolean isTimed;

        Removal(StoredInstance stored, long write) {
            this.id = stored.id();
            this.generation = stored.generation();
            this.write = write;
        }
    }

    /** A former posting. Those of one entry form a list. */
    private static final class Link {
        private final String entry;
        private final Removal removal;
        private volatile @Nullable Link older;
        private @Nullable Link newer;

        Link(String entry, Removal removal) {
            this.entry = entry;
            this.removal = removal;
        }
    }

    private final Map<String, Link> newestByEntry = new ConcurrentHashMap<>();
    private final Deque<Link> oldestFirst = new ArrayDeque<>();
    private final List<Removal> untimed = new ArrayList<>();

    /** For each namespace, the latest removal that has lost a posting to the limits. */
    private final Map<Namespace, Removal> unlisted = new ConcurrentHashMap<>();

    private final Consumer<List<String>> onEnded;
    private volatile long tickedNanos;
    /** The total length of the entries in {@link #oldestFirst}. */
    private long chars;

    /** @param onEnded gets the entries whose last former posting has been discarded */
    FormerPostings(Consumer<List<String>> onEnded) {
        this.onEnded = onEnded;
    }

    /** @param stored still has the generation that had the entries */
    void add(List<String> entries, StoredInstance stored, long write) {
        Removal removal = new Removal(stored, write);
        untimed.add(removal);
        // One posting beyond the limit is enough to make the removal unlisted.
        for (String entry : entries.subList(0, Math.min(entries.size(), POSTINGS_MAX + 1))) {
            Link link = new Link(entry, removal);
            Link older = newestByEntry.get(entry);
            if (older != null) {
                link.older = older;
                older.newer = link;
            }
            newestByEntry.put(entry, link);
            oldestFirst.addLast(link);
            chars += entry.length();
        }
        discardOld();
    }

    void tick(long nowNanos) {
        tickedNanos = nowNanos;
        for (Removal removal : untimed) {
            removal.removedNanos = nowNanos;
            removal.isTimed = true;
        }
        untimed.clear();
        unlisted.values().removeIf(this::isOld);
        discardOld();
    }

    private void discardOld() {
        List<String> removed = new ArrayList<>();
        while (isOverLimit() || (!oldestFirst.isEmpty() && isOld(oldestFirst.getFirst().removal))) {
            Link link = oldestFirst.removeFirst();
            chars -= link.entry.length();
            if (!isOld(link.removal)) {
                unlisted.put(StoreKeys.namespace(link.removal.id), link.removal);
            }
            Link newer = link.newer;
            if (newer == null) {
                newestByEntry.remove(link.entry);
                removed.add(link.entry);
            } else {
                newer.older = null;
            }
        }
        if (!removed.isEmpty()) {
            onEnded.accept(removed);
        }
    }

    private boolean isOverLimit() {
        return oldestFirst.size() > POSTINGS_MAX || chars > HeapShare.FORMER_POSTINGS.bytesMax();
    }

    private boolean isOld(Removal removal) {
        return removal.isTimed && tickedNanos - removal.removedNanos > RETENTION.toNanos();
    }

    /** The drop's age is a lower bound. */
    private Drop dropOf(Removal removal) {
        return new Drop(removal.isTimed ? removal.removedNanos - tickedNanos : 0, removal.generation, removal.write);
    }

    public boolean isEmpty() {
        return newestByEntry.isEmpty();
    }

    public boolean hasEntry(String entry) {
        return newestByEntry.containsKey(entry);
    }

    /** Returns the instances that have left any of the entries, for a response. */
    public RetaggedInstances under(Namespace namespace, List<String> entries) {
        if (isEmpty()) {
            return RetaggedInstances.NONE;
        }
        Map<InstanceId, Drop> left = new HashMap<>();
        for (String entry : entries) {
            for (Link link = newestByEntry.get(entry); link != null; link = link.older) {
                left.merge(link.removal.id, dropOf(link.removal), Drop::latest);
            }
        }
        return new RetaggedInstances(
                left, Optional.ofNullable(unlisted.get(namespace)).map(this::dropOf));
    }
}
