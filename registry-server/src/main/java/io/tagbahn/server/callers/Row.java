// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers;

import io.tagbahn.model.Origin.Family;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import org.jspecify.annotations.Nullable;

/** The changing state of a {@link RecordedLookup}. It is its own key, which consists of the caller and the query. Thread-safe. */
final class Row implements Comparable<Row> {

    /** A watch consists of long polls, and still counts as open for this long after one has ended. */
    private static final long POLL_GAP_MILLIS = 3_000;

    private static final AtomicIntegerFieldUpdater<Row> POLLS =
            AtomicIntegerFieldUpdater.newUpdater(Row.class, "polls");

    private static final LookupOutcome[] OUTCOMES = LookupOutcome.values();
    private static final Family[] FAMILIES = Family.values();

    final CallerIdentity caller;
    final Topic topic;
    final int network;
    final long firstSeenMillis;

    /** The newest report of a caller that infers. The topic has only its question. */
    private volatile RecordedQuery.@Nullable Inferred report;

    private volatile long lastSeenMillis;
    private volatile long waivedMillis;
    private volatile boolean isWatch;
    private volatile int polls;
    /** An ordinal, because a reference would make the row larger. */
    private volatile byte outcome;

    /** An ordinal too. It is set before the row is shared, and then only widens to {@link Family#ANY}, so a stale read is harmless. */
    private byte family;

    Row(CallerIdentity caller, Topic topic, int network, long firstSeenMillis) {
        this.caller = caller;
        this.topic = topic;
        this.network = network;
        this.firstSeenMillis = firstSeenMillis;
    }

    /** Returns this key, or a copy if its query has a token. Only a new row needs that search, and such a key never has a row. */
    Row redacted() {
        RecordedQuery shown = RedactedQuery.of(query());
        if (shown.equals(query())) {
            return this;
        }
        Row copy = new Row(caller, new Topic(topic.namespace, topic.fallback, shown.key()), network, firstSeenMillis);
        copy.topic.found(topic.found());
        copy.topic.foundMillis = topic.foundMillis;
        copy.outcome = outcome;
        copy.family = family;
        copy.report(shown);
        return copy;
    }

    /** Racing threads may leave the time a moment behind, which is cheaper than making them agree. */
    void seen(long nowMillis) {
        if (nowMillis > lastSeenMillis) {
            lastSeenMillis = nowMillis;
            if (isWatch) {
                isWatch = false;
            }
        }
    }

    RecordedQuery query() {
        return Objects.requireNonNullElse(report, topic.query);
    }

    void report(RecordedQuery query) {
        if (query instanceof RecordedQuery.Inferred inferred) {
            report = inferred;
        }
    }

    /** Takes over what another row of the same caller and query knows. Returns by how many bytes this row has grown. */
    synchronized long merge(Row other, long nowMillis) {
        long bytesBefore = Footprint.ofRow(query());
        RecordedLookup both = snapshot(nowMillis).merge(other.snapshot(nowMillis));
        report(both.query());
        outcome(both.outcome());
        seen(other.lastSeenMillis);
        alsoAskedFor(other.family());
        return Footprint.ofRow(query()) - bytesBefore;
    }

    LookupOutcome outcome() {
        return OUTCOMES[outcome];
    }

    @SuppressWarnings("EnumOrdinal") // it never leaves this object
    void outcome(LookupOutcome value) {
        outcome = (byte) value.ordinal();
    }

    Family family() {
        return FAMILIES[family];
    }

    @SuppressWarnings("EnumOrdinal") // it never leaves this object
    void family(Family value) {
        family = (byte) value.ordinal();
    }

    void alsoAskedFor(Family other) {
        if (family() != Family.ANY && family() != other) {
            family(Family.ANY);
        }
    }

    synchronized void waived(long atMillis) {
        if (atMillis > waivedMillis) {
            waivedMillis = atMillis;
        }
    }

    void answered(boolean hasInstances) {
        outcome(outcome().then(hasInstances ? LookupOutcome.FOUND : LookupOutcome.NOTHING));
    }

    void pollStarted() {
        POLLS.incrementAndGet(this);
    }

    void pollEnded(long nowMillis) {
        seen(nowMillis);
        isWatch = true;
        POLLS.decrementAndGet(this);
    }

    boolean isWatching(long nowMillis) {
        return polls > 0 || (isWatch && nowMillis - lastSeenMillis < POLL_GAP_MILLIS);
    }

    long lastSeenMillis(long nowMillis) {
        return polls > 0 ? nowMillis : lastSeenMillis;
    }

    /** Returns true if nothing shows that the caller has ever got an instance. */
    boolean isMiss(long nowMillis) {
        return topic.found().isEmpty()
                && !(topic.query instanceof RecordedQuery.Everything)
                && !ValueRows.hasOnlyTerms(query())
                && !isWatching(nowMillis);
    }

    RecordedLookup snapshot(long nowMillis) {
        // Event streams share their polls, whose results reach only the topic.
        boolean hasSharedResult =
                polls > 0 && outcome() == LookupOutcome.NOTHING && topic.foundMillis > firstSeenMillis;
        return new RecordedLookup(
                caller,
                query(),
                network,
                firstSeenMillis,
                lastSeenMillis(nowMillis),
                isWatching(nowMillis),
                topic.found(),
                hasSharedResult ? LookupOutcome.FOUND : outcome(),
                family(),
                topic.found().isEmpty() ? 0 : topic.foundMillis,
                waivedMillis);
    }

    /** Keeps a hash table fast if names have been chosen to have one hash code. */
    @Override
    public int compareTo(Row other) {
        int byCaller = caller.compareTo(other.caller);
        return byCaller != 0 ? byCaller : topic.compareTo(other.topic);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Row that && caller.equals(that.caller) && topic.query.equals(that.topic.query);
    }

    @Override
    public int hashCode() {
        // Names such as "caller-17" and "service-4" have close hash codes, which a small multiplier would make collide.
        return 0x9E3779B1 * caller.hashCode() + topic.query.hashCode();
    }
}
