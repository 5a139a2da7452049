// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.InstanceId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The leases of one namespace on a node, including lapsed ones that self-preservation retains. It does so after a
 * {@linkplain SelfPreservation mass loss} of heartbeats, and for any number of leases after a node's {@link Lateness}.
 *
 * <p>A hold is the time for which self-preservation keeps a lapsed lease. Each heartbeat allows one hold, counted from
 * the lease's expiry. The short extensions that homes give each other during a pause do not move the end of the hold.
 * Otherwise the homes would take turns in keeping a dead instance alive.
 */
final class LeaseTable {

    /** A census looks at no more leases than this, so that its cost does not grow with the node. */
    static final int SAMPLE_MAX = 1_024;

    /** Retaining a lease is about this many times cheaper than expiring it. */
    private static final int RETAINED_PER_EXPIRED = 20;

    /** Other homes take a promise as time left, so it must end before their {@linkplain HeldLeases mark} does. */
    private static final Duration PROMISE_MAX = HeldLeases.MARK_DURATION.dividedBy(2);

    private final LeaseHeap running = new LeaseHeap();
    /** Lapsed leases, ordered by the end of their hold. */
    private final LeaseHeap retained = new LeaseHeap();
    /** Leases that are in neither heap, because they are about to be removed or extended. */
    private final Set<StoredInstance> lapsed = new LinkedHashSet<>();

    private final SelfPreservation preservation;
    private final ListeningClock listening;

    private final Predicate<InstanceId> isCurrentHome;

    /** The longest duration among the leases that were retained since {@link #retained} was last empty. */
    private long longestRetainedNanos;

    private Optional<ExpiryPause> latenessPause = Optional.empty();

    LeaseTable(SelfPreservationConfig config, ListeningClock listening, Predicate<InstanceId> isCurrentHome) {
        this.listening = listening;
        this.isCurrentHome = isCurrentHome;
        this.preservation = new SelfPreservation(config);
    }

    private boolean isExpiryPaused() {
        return preservation.isPaused() || latenessPause.isPresent();
    }

    Optional<ExpiryPause> expiryPause() {
        return preservation.pause().or(() -> latenessPause);
    }

    int size() {
        return running.size() + retained.size() + lapsed.size();
    }

    void add(StoredInstance instance, long expiresNanos, long nowNanos) {
        running.add(instance, expiresNanos);
        // A new registration reaches every home with its whole lease. With less, it is a copy of unknown age.
        boolean isNew = !instance.isRestored() && expiresNanos - nowNanos >= instance.leaseNanos();
        instance.grantedNanos(isNew ? nowNanos : nowNanos - LeaseTerms.LEASE_LIMIT.toNanos());
        resetHold(instance);
    }

    /** Sets the expiry time after a heartbeat, a registration or a copy from another home. */
    void renew(StoredInstance instance, long expiresNanos, long nowNanos) {
        extend(instance, expiresNanos);
        if (!LeaseCensus.isSilent(instance, nowNanos)) {
            resetHold(instance);
        }
    }

    /** Sets the expiry time without any sign of life from the instance. */
    void extend(StoredInstance instance, long expiresNanos) {
        if (running.contains(instance)) {
            running.renew(instance, expiresNanos);
        } else {
            remove(instance);
            running.add(instance, expiresNanos);
        }
    }

    private void resetHold(StoredInstance instance) {
        long holdNanos = ImportMetadata.isCopy(instance.instance()) ? 0 : preservation.holdNanos(instance.leaseNanos());
        instance.holdEndsNanos(instance.expiresNanos() + holdNanos);
    }

    void remove(StoredInstance instance) {
        if (!lapsed.remove(instance)) {
            (retained.contains(instance) ? retained : running).remove(instance);
        }
    }

    /** Returns the time for which this node promises to keep a lease. During a pause, a lapsed lease gets a short time too. */
    long promisedNanos(StoredInstance instance, long nowNanos) {
        long intervalNanos = Math.min(PROMISE_MAX.toNanos(), instance.leaseNanos() / LeaseCensus.HEARTBEATS_PER_LEASE);
        long heldNanos = Math.max(0, Math.min(intervalNanos, instance.holdEndsNanos() - nowNanos));
        if (instance.isEnding()) {
            // A node learns of a wait only at its end, when the lease may have lapsed already.
            return isExcused(instance, nowNanos) ? heldNanos : 0;
        }
        long leftNanos = Math.max(0, instance.expiresNanos() - nowNanos);
        return leftNanos < heldNanos && isPreserved(instance, nowNanos) ? heldNanos : leftNanos;
    }

    private boolean isPreserved(StoredInstance instance, long nowNanos) {
        return (preservation.isPaused() && !LeaseCensus.isExempt(instance)) || isExcused(instance, nowNanos);
    }

    private boolean isExcused(StoredInstance instance, long nowNanos) {
        return listening.lateness().excuses(instance.leaseNanos(), nowNanos) && isCurrentHome.test(instance.id());
    }

    /**
     * Returns up to {@code max} instances to expire now. The caller must {@linkplain #remove remove} or
     * {@linkplain #extend extend} their leases.
     */
    List<StoredInstance> due(int max, long nowNanos) {
        // A new pause cannot start until the leases of the previous one have been released.
        if (isExpiryPaused() || (retained.size() == 0 && running.hasExpired(nowNanos))) {
            preservation.update(census(nowNanos), nowNanos);
        }
        updateLatenessPause(nowNanos);
        List<StoredInstance> due = new ArrayList<>();
        release(due, max, nowNanos);
        for (int i = 0; i < RETAINED_PER_EXPIRED * max && due.size() < max; i++) {
            Optional<StoredInstance> next = running.poll(nowNanos);
            if (next.isEmpty()) {
                break;
            }
            if (next.get().holdLeftNanos() > 0 && isPreserved(next.get(), nowNanos)) {
                retain(next.get(), nowNanos);
            } else {
                if (!listening.countsSilence(next.get())) {
                    next.get().holdEndsNanos(nowNanos + next.get().holdLeftNanos()); // see retain
                }
                due.add(next.get());
            }
        }
        updateLatenessPause(nowNanos);
        lapsed.addAll(due);
        return due;
    }

    /** Lateness pauses expiry, and so marks results, only while a lapsed lease is retained. */
    private void updateLatenessPause(long nowNanos) {
        if (retained.size() == 0 || !listening.lateness().excuses(longestRetainedNanos, nowNanos)) {
            latenessPause = Optional.empty();
        } else if (latenessPause.isEmpty()) {
            Duration limit = Duration.ofNanos(preservation.holdNanos(longestRetainedNanos));
            latenessPause = Optional.of(new ExpiryPause(ExpiryPause.Cause.LATENESS, retained.size(), size(), limit));
        }
    }

    private LeaseCensus census(long nowNanos) {
        int stride = 1 + (size() - 1) / SAMPLE_MAX;
        List<StoredInstance> sample = new ArrayList<>();
        running.sample(stride, sample);
        retained.sample(stride, sample);
        // An interruption of this node neither starts a pause nor ends one.
        return LeaseCensus.of(
                sample,
                size(),
                isCurrentHome,
                lease -> preservation.isPaused() || listening.countsSilence(lease),
                nowNanos);
    }

    /** Returns up to {@code max} of the leases that self-preservation retains. */
    List<StoredInstance> sampleRetained(int max) {
        List<StoredInstance> sample = new ArrayList<>();
        retained.sample(1 + retained.size() / max, sample);
        return sample;
    }

    /**
     * Keeps a lapsed lease until its hold ends. The hold starts now and not at the expiry, because this process may
     * have been paused in between.
     */
    private void retain(StoredInstance instance, long nowNanos) {
        longestRetainedNanos = Math.max(instance.leaseNanos(), retained.size() == 0 ? 0 : longestRetainedNanos);
        long expiredNanos = instance.expiresNanos();
        instance.holdEndsNanos(nowNanos + instance.holdLeftNanos());
        instance.clearEnding();
        retained.add(instance, instance.holdEndsNanos());
        instance.expiresNanos(expiredNanos);
    }

    /** Releases the retained leases whose hold has ended, or all of them after a pause. */
    private void release(List<StoredInstance> due, int max, long nowNanos) {
        while (due.size() < max) {
            Optional<StoredInstance> next = isExpiryPaused() ? retained.poll(nowNanos) : retained.pollFirst();
            if (next.isEmpty()) {
                return;
            }
            next.get().holdEndsNanos(next.get().expiresNanos());
            due.add(next.get());
        }
    }
}
