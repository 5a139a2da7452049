// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.replica;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.Checkpoint;
import io.tagbahn.server.store.Buckets;
import io.tagbahn.server.store.CheckpointedLeases;
import io.tagbahn.server.store.Now;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the checkpoint of a node's leases up to date. A write to the store only notes the instance's id; the records are read
 * later, a few at a time, and encoded on the disk's thread. Confined to the store's writer, unless a method says otherwise.
 */
public final class LeaseCheckpoint {

    /** The shortest time between two writes. */
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** If this many instances change between two writes, the whole checkpoint is replaced. */
    private static final int CHANGED_MAX = 500_000;

    /** From this many changes on, the interval is {@link #BUSY_INTERVAL}, so that more of them share a write. */
    private static final int MANY_CHANGES = 10_000;

    private static final Duration BUSY_INTERVAL = Duration.ofSeconds(3);
    private static final int PAGE_SIZE = 250;
    private static final Duration READ_DEADLINE = Duration.ofMinutes(1);

    /** A checkpoint without changes is touched this often within the age at which it would be discarded. */
    private static final int TOUCHES_PER_AGE_MAX = 4;

    private final LocalStore local;
    private final CheckpointedLeases leases;
    private final CheckpointStore disk;
    private final long touchNanos;
    private final AtomicReference<@Nullable Checkpoint> loaded;

    /** Completes with the time at which the store's writer has stopped. */
    private final CompletableFuture<Now> closed = new CompletableFuture<>();

    private volatile Map<Namespace, Long> epochs = Map.of();
    private volatile boolean saving;
    private volatile long tickedNanos;
    private volatile Stop stop = Stop.CRASH;

    private boolean mustReplace;
    private Map<Namespace, Long> savedEpochs = Map.of();
    private long savedNanos;

    /** How a node stops. */
    public enum Stop {
        /** Nothing more is written. */
        CRASH,
        /** The latest changes are written, but other nodes or an earlier crash may hold or have lost further ones. */
        PARTIAL,
        COMPLETE
    }

    /** @param ageMax the age at which a starting node discards a checkpoint */
    LeaseCheckpoint(
            LocalStore local,
            CheckpointedLeases leases,
            Optional<Checkpoint> loaded,
            CheckpointStore disk,
            Duration ageMax,
            Now now) {
        this.local = local;
        this.leases = leases;
        this.disk = disk;
        this.touchNanos = ageMax.toNanos() / TOUCHES_PER_AGE_MAX;
        this.loaded = new AtomicReference<>(loaded.orElse(null));
        this.saving = loaded.isEmpty();
        this.mustReplace = loaded.isPresent();
        this.savedNanos = now.nanos();
        leases.noteChanges(CHANGED_MAX);
    }

    /** Hands out the checkpoint of the last run, once. It stays on disk until {@link #resume}. Thread-safe. */
    public Optional<Checkpoint> takeLoaded() {
        return Optional.ofNullable(loaded.getAndSet(null));
    }

    /** Starts saving, now that the last checkpoint has been restored or discarded. Thread-safe. */
    public void resume() {
        saving = true;
    }

    /** Sets the {@linkplain Checkpoint#epochs epochs} of the namespaces that exist. Thread-safe. */
    public void epochs(Map<Namespace, Long> current) {
        epochs = Map.copyOf(current);
    }

    /** Returns the epochs of the namespaces that exist. Thread-safe. */
    public Map<Namespace, Long> epochs() {
        return epochs;
    }

    /** Decides what is written once the store has closed. Thread-safe. */
    public void stopAs(Stop how) {
        stop = how;
    }

    void tick(Now now) {
        tickedNanos = now.nanos();
        long elapsedNanos = now.nanos() - savedNanos;
        Duration interval = leases.changeCount() < MANY_CHANGES ? INTERVAL : BUSY_INTERVAL;
        if (!saving || elapsedNanos < Math.min(interval.toNanos(), touchNanos) || disk.isBusy()) {
            return;
        }
        if (leases.changeCount() > 0 || isReplacementDue()) {
            savedNanos = now.nanos();
            save();
        } else if (elapsedNanos >= touchNanos && local.leaseCount() > 0) {
            savedNanos = now.nanos();
            disk.touch();
        }
    }

    /** A replacement is also cheaper than adding most of the records again, because the file then needs no compaction. */
    private boolean isReplacementDue() {
        int changes = leases.changeCount();
        return mustReplace
                || disk.needsReplacing()
                || !epochs.equals(savedEpochs)
                || changes == CHANGED_MAX
                || (changes >= MANY_CHANGES && changes > local.leaseCount() / 2);
    }

    /** An instance that changes while the pages are read goes into the next write too. */
    private void save() {
        boolean replace = isReplacementDue();
        List<InstanceId> changed = leases.takeChanged();
        if (replace) {
            mustReplace = false;
            savedEpochs = epochs;
            disk.replace(from -> read(now -> buckets(from, now)), savedEpochs);
        } else {
            disk.append(from -> read(now -> instances(changed, from, now)));
        }
    }

    private CheckpointStore.Page buckets(int from, Now now) {
        List<Change> changes = new ArrayList<>();
        int bucket = from;
        while (bucket < Buckets.COUNT && changes.size() < PAGE_SIZE) {
            leases.forEach(bucket++, now, changes::add);
        }
        return page(changes, bucket, Buckets.COUNT);
    }

    private CheckpointStore.Page instances(List<InstanceId> ids, int from, Now now) {
        int to = Math.min(ids.size(), from + PAGE_SIZE);
        return page(
                ids.subList(from, to).stream().map(id -> leases.latest(id, now)).toList(), to, ids.size());
    }

    private static CheckpointStore.Page page(List<Change> changes, int next, int end) {
        return new CheckpointStore.Page(changes, next < end ? OptionalInt.of(next) : OptionalInt.empty());
    }

    /** Reads on the store's writer. Once that has stopped, nothing changes the store, and any thread may read. */
    private CompletionStage<CheckpointStore.Page> read(Function<Now, CheckpointStore.Page> page) {
        return local.write(tickedNanos + READ_DEADLINE.toNanos(), (store, now) -> page.apply(now))
                .exceptionallyCompose(error -> Futures.cause(error) instanceof NotReady
                        ? closed.thenApply(page)
                        : CompletableFuture.failedFuture(error));
    }

    /** Writes what is left. Call once the writer has stopped. */
    void flush(Now now) {
        if (saving && stop != Stop.CRASH) {
            boolean complete = stop == Stop.COMPLETE;
            if (complete) {
                // The next run serves the confirmed leases without a mark, so it must not renew them.
                leases.stop();
                mustReplace = true;
            }
            save();
            if (complete) {
                disk.markComplete();
            }
        }
        closed.complete(now);
    }
}
