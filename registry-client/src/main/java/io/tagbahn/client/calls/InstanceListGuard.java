// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Protects a target's instance list against suspicious removals.
 *
 * <p>Instances missing from a new list are removed immediately, unless the list is marked incomplete, is empty
 * (see {@link EmptyList}), or follows an outage (a restarted registry knows only the instances that have registered
 * again). In those cases they are retained for a grace period, unless the new list is from another namespace.
 */
final class InstanceListGuard {

    /** How to treat an empty list that is complete. */
    enum EmptyList {
        SUSPECT,
        /** Trusted, unless a request failed within the grace period: even a brief failure can be a restart. */
        TRUSTED
    }

    /** The default grace period: one default lease, within which every live instance registers again. */
    static final Duration GRACE_PERIOD = Duration.ofSeconds(30);

    private final EmptyList emptyList;
    private final long graceNanos;
    private final RecoveryWindow recovery;
    private Optional<List<Instance>> current = Optional.empty();
    private List<Instance> newest = List.of();
    private OptionalLong graceUntil = OptionalLong.empty();
    private OptionalLong lastFailure = OptionalLong.empty();

    InstanceListGuard(EmptyList emptyList, Duration gracePeriod) {
        this.graceNanos = gracePeriod.toNanos();
        this.recovery = new RecoveryWindow(gracePeriod);
        this.emptyList = emptyList;
    }

    void listed(Collection<Instance> instances, boolean complete, long nowNanos) {
        recovery.recordResponse(nowNanos);
        newest = List.copyOf(instances);
        List<Instance> missing = missing(current.orElse(List.of()));
        boolean suspect = !complete || (newest.isEmpty() && !trustsEmpty(nowNanos)) || recovery.isActive(nowNanos);
        if (missing.isEmpty() || !suspect || Origins.differ(missing, newest)) {
            graceUntil = OptionalLong.empty();
            current = Optional.of(newest);
        } else {
            if (graceUntil.isEmpty()) {
                graceUntil = complete && !newest.isEmpty() ? recovery.end() : OptionalLong.of(nowNanos + graceNanos);
            }
            List<Instance> both = new ArrayList<>(newest);
            both.addAll(missing);
            current = Optional.of(List.copyOf(both));
            settle(nowNanos);
        }
    }

    private boolean trustsEmpty(long nowNanos) {
        return emptyList == EmptyList.TRUSTED
                && (lastFailure.isEmpty() || nowNanos - lastFailure.getAsLong() >= graceNanos);
    }

    /** Stops retaining instances that the registry has not merely lost. */
    void withdraw(Set<InstanceId> ids) {
        current = current.map(instances -> instances.stream()
                .filter(instance -> !ids.contains(instance.id()))
                .toList());
    }

    void unavailable(long nowNanos) {
        lastFailure = OptionalLong.of(nowNanos);
        recovery.recordFailure(nowNanos);
    }

    void restarted(long nowNanos) {
        recovery.recordRestart(nowNanos);
    }

    /** Returns the effective list, or empty before the first response. */
    Optional<List<Instance>> effective(long nowNanos) {
        settle(nowNanos);
        return current;
    }

    /** Returns whether the effective list has instances that the registry's last list lacks. */
    boolean isRetaining(long nowNanos) {
        return effective(nowNanos).orElse(List.of()).size() > newest.size();
    }

    List<Instance> retained(long nowNanos) {
        return isRetaining(nowNanos) ? missing(current.orElseThrow()) : List.of();
    }

    /** Returns the time until retained instances are removed, or empty if none are retained. */
    Optional<Duration> graceLeft(long nowNanos) {
        settle(nowNanos);
        return graceUntil.isPresent()
                ? Optional.of(Duration.ofNanos(graceUntil.getAsLong() - nowNanos))
                : Optional.empty();
    }

    private void settle(long nowNanos) {
        if (graceUntil.isPresent() && nowNanos - graceUntil.getAsLong() >= 0) {
            graceUntil = OptionalLong.empty();
            current = Optional.of(newest);
        }
    }

    private List<Instance> missing(List<Instance> before) {
        Set<InstanceId> named = new HashSet<>();
        newest.forEach(instance -> named.add(instance.id()));
        return before.stream()
                .filter(instance -> !named.contains(instance.id()))
                .toList();
    }
}
