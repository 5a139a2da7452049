// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.replica;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.Checkpoint;
import io.tagbahn.server.store.Buckets;
import io.tagbahn.server.store.CheckpointedLeases;
import io.tagbahn.server.store.Now;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the checkpoint of a node's leases up to date. A write to the store only notes the instance's id; the records are read
 * later, a few at a time, and encoded on the disk's thread. Confined to the store's writer, unless a method says otherwise.
 */
public final class LeaseCheckpoint {

    /** The shortest time between two writes. */
    public static final Duration INTERVAL = Duration.ofSeconds(1);

    /** If more instances change between two writes, the whole checkpoint is replaced. */
    static final int CHANGED_MAX = 200_000;

    private static final int READ_PER_TURN = 250;
    private static final Duration READ_DEADLINE = Duration.ofMinutes(1);

    /** A checkpoint without changes is touched this often within the age at which it would be discarded. */
    private static final int TOUCHES_PER_AGE_MAX = 4;

    private final LocalStore local;
    private final CheckpointedLeases leases;
    private final CheckpointStore disk;
    private final long touchNanos;
    private final AtomicReference<@Nullable Checkpoint> loaded;

    private volatile Map<Namespace, Long> epochs = Map.of();
    private volatile boolean saving;
    private volatile boolean reading;
    private volatile boolean mustReplace;
    private volatile Stop stop = Stop.CRASH;

    private Set<InstanceId> changed = new HashSet<>();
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
        leases.onChange(this::changed);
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

    private void changed(InstanceId id) {
        if (changed.add(id) && changed.size() > CHANGED_MAX) {
            changed = new HashSet<>();
            mustReplace = true;
        }
    }

    void tick(Now now) {
        long elapsedNanos = now.nanos() - savedNanos;
        if (!saving || reading || elapsedNanos < Math.min(INTERVAL.toNanos(), touchNanos) || disk.isBusy()) {
            return;
        }
        long deadlineNanos = now.nanos() + READ_DEADLINE.toNanos();
        List<Change> changes = new ArrayList<>();
        if (isReplacementDue()) {
            Map<Namespace, Long> current = epochs;
            savedEpochs = current;
            mustReplace = false;
            begin(now);
            end(
                    local.walk(deadlineNanos, (store, bucket, then) -> leases.forEach(bucket, then, changes::add)),
                    () -> disk.replace(changes, current));
        } else if (!changed.isEmpty()) {
            end(read(begin(now).iterator(), changes, deadlineNanos), () -> disk.append(changes));
        } else if (elapsedNanos >= touchNanos && local.leaseCount() > 0) {
            savedNanos = now.nanos();
            disk.touch();
        }
    }

    private boolean isReplacementDue() {
        return mustReplace || disk.needsReplacing() || !epochs.equals(savedEpochs);
    }

    /** Returns the instances that have changed. Those that change from now on go into the next write. */
    private Set<InstanceId> begin(Now now) {
        Set<InstanceId> taken = changed;
        changed = new HashSet<>();
        savedNanos = now.nanos();
        reading = true;
        return taken;
    }

    private CompletionStage<Void> read(Iterator<InstanceId> ids, List<Change> changes, long deadlineNanos) {
        return local.write(deadlineNanos, (store, now) -> {
                    for (int i = 0; i < READ_PER_TURN && ids.hasNext(); i++) {
                        changes.add(leases.latest(ids.next(), now));
                    }
                    return ids.hasNext();
                })
                .thenCompose(
                        more -> more ? read(ids, changes, deadlineNanos) : CompletableFuture.completedFuture(null));
    }

    private void end(CompletionStage<Void> read, Runnable write) {
        read.whenComplete((done, error) -> {
            if (error == null) {
                write.run();
            } else {
                mustReplace = true;
            }
            reading = false;
        });
    }

    /** Writes what is left. Call once the writer has stopped. */
    void flush(Now now) {
        if (!saving || stop == Stop.CRASH) {
            return;
        }
        List<Change> changes = new ArrayList<>();
        if (reading || isReplacementDue()) {
            Buckets.ALL.forEach(bucket -> leases.forEach(bucket, now, changes::add));
            disk.replace(changes, epochs);
        } else {
            changed.forEach(id -> changes.add(leases.latest(id, now)));
            disk.append(changes);
        }
        if (stop == Stop.COMPLETE && leases.restoredIn().isEmpty()) {
            disk.markComplete();
        }
    }
}
