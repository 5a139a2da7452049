// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.InstanceId;
import io.tagbahn.server.protocol.RetaggedInstances;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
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

    /** A former posting. Those of one entry form a list. */
    private static final class Link {
        private final String entry;
        private final InstanceId id;

        /** The time of the first tick after the removal, once {@link #isTimed}. */
        private long removedNanos;

        private volatile boolean isTimed;
        private volatile @Nullable Link older;
        private @Nullable Link newer;

        Link(String entry, InstanceId id) {
            this.entry = entry;
            this.id = id;
        }
    }

    private final Map<String, Link> newestByEntry = new ConcurrentHashMap<>();
    private final Deque<Link> oldestFirst = new ArrayDeque<>();
    private final Consumer<List<String>> onEnded;
    private volatile long tickedNanos;

    /** @param onEnded gets the entries whose last former posting has been discarded */
    FormerPostings(Consumer<List<String>> onEnded) {
        this.onEnded = onEnded;
    }

    void add(List<String> entries, InstanceId id) {
        for (String entry : entries.subList(0, Math.min(entries.size(), POSTINGS_MAX))) {
            Link link = new Link(entry, id);
            Link older = newestByEntry.get(entry);
            if (older != null) {
                link.older = older;
                older.newer = link;
            }
            newestByEntry.put(entry, link);
            oldestFirst.addLast(link);
        }
        discardOld();
    }

    void tick(long nowNanos) {
        tickedNanos = nowNanos;
        if (oldestFirst.isEmpty()) {
            return;
        }
        for (Iterator<Link> newestFirst = oldestFirst.descendingIterator(); newestFirst.hasNext(); ) {
            Link link = newestFirst.next();
            if (link.isTimed) {
                break;
            }
            link.removedNanos = nowNanos;
            link.isTimed = true;
        }
        discardOld();
    }

    private void discardOld() {
        List<String> removed = new ArrayList<>();
        while (oldestFirst.size() > POSTINGS_MAX
                || (!oldestFirst.isEmpty() && ageNanos(oldestFirst.getFirst()) > RETENTION.toNanos())) {
            Link link = oldestFirst.removeFirst();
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

    /** Returns a lower bound on the time since the removal. */
    private long ageNanos(Link link) {
        return link.isTimed ? tickedNanos - link.removedNanos : 0;
    }

    public boolean isEmpty() {
        return newestByEntry.isEmpty();
    }

    public boolean hasEntry(String entry) {
        return newestByEntry.containsKey(entry);
    }

    /** Returns the instances that have left any of the entries, for a response. */
    public RetaggedInstances under(List<String> entries) {
        if (isEmpty()) {
            return RetaggedInstances.NONE;
        }
        Map<InstanceId, Long> left = new HashMap<>();
        for (String entry : entries) {
            for (Link link = newestByEntry.get(entry); link != null; link = link.older) {
                left.merge(link.id, -ageNanos(link), Math::max);
            }
        }
        return new RetaggedInstances(left);
    }
}
