// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cache;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.protocol.LoggedChange;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Records when this node last learned of a change to each of the {@link Topics} at each node, on a logical clock. Thread-safe.
 *
 * <p>A node's part of a result is outdated if one of its topics has a later stamp than the start of its read. This needs no index of the
 * results, and it covers reads that are still in flight. Topics are hashed into a table of fixed size, so a collision
 * causes a needless read, but never a wrong result.
 */
final class ChangeStamps {
    private static final int SLOT_BITS = 16;

    private final TermClosure closure;
    private final AtomicLong clock = new AtomicLong();
    private final AtomicLongArray stamps = new AtomicLongArray(1 << SLOT_BITS);

    ChangeStamps(TermClosure closure) {
        this.closure = closure;
    }

    /** Returns the stamp for a read that starts now. */
    long now() {
        return clock.get();
    }

    /** Returns a stamp that is later than that of every read that has started. */
    long next() {
        return clock.incrementAndGet();
    }

    void record(String node, List<LoggedChange> changes) {
        long stamp = next();
        for (LoggedChange change : changes) {
            Namespace namespace = StoreKeys.namespace(change.entry());
            String entry = StoreKeys.plain(change.entry());
            record(node, hash(namespace, entry), stamp);
            for (String topic : semanticTopics(entry)) {
                record(node, hash(namespace, topic), stamp);
            }
        }
    }

    /**
     * Each change also stamps a slot that all nodes share. It is checked first, so that a result of many nodes is no more
     * likely to suffer a collision than a result of one.
     */
    private void record(String node, int topic, long stamp) {
        stamps.accumulateAndGet(slot(topic), stamp, Math::max);
        stamps.accumulateAndGet(slot(node, topic), stamp, Math::max);
    }

    private List<String> semanticTopics(String entry) {
        try {
            return Topics.of(Tag.parse(entry), closure);
        } catch (InvalidArgument e) {
            return List.of(); // not a tag, so it cannot match
        }
    }

    /** @param topics from {@link #hashes} */
    boolean isUnchanged(String node, int[] topics, long sinceStamp) {
        for (int topic : topics) {
            if (stamps.get(slot(topic)) > sinceStamp && stamps.get(slot(node, topic)) > sinceStamp) {
                return false;
            }
        }
        return true;
    }

    static int[] hashes(Namespace namespace, Collection<String> topics) {
        return topics.stream().mapToInt(topic -> hash(namespace, topic)).toArray();
    }

    private static int hash(Namespace namespace, String topic) {
        return Doorkeeper.spread(Doorkeeper.spread(namespace.name().hashCode()) + topic.hashCode());
    }

    private static int slot(String node, int topic) {
        return slot(Doorkeeper.spread(topic + node.hashCode()));
    }

    private static int slot(int hash) {
        return hash >>> (Integer.SIZE - SLOT_BITS);
    }
}
