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
 * <p>Instances missing from a new list are removed immediately, unless the list is marked incomplete, is empty, or
 * follows an outage (a restarted registry knows only the instances that have registered again). In those cases they are
 * retained for {@link #DOUBT}.
 */
final class InstanceListGuard {

    /** One default lease, within which every live instance registers again. */
    static final Duration DOUBT = Duration.ofSeconds(30);

    private final RecoveryWindow refill = new RecoveryWindow(DOUBT);
    private Optional<List<Instance>> shown = Optional.empty();
    private List<Instance> newest = List.of();
    private OptionalLong doubtedUntil = OptionalLong.empty();

    void listed(Collection<Instance> instances, boolean complete, long nowNanos) {
        refill.heard(nowNanos);
        newest = List.copyOf(instances);
        List<Instance> missing = missing(shown.orElse(List.of()));
        boolean doubted = !complete || newest.isEmpty() || refill.isUnderWay(nowNanos);
        if (missing.isEmpty() || !doubted) {
            doubtedUntil = OptionalLong.empty();
            shown = Optional.of(newest);
        } else {
            if (doubtedUntil.isEmpty()) {
                doubtedUntil = OptionalLong.of(nowNanos + DOUBT.toNanos());
            }
            List<Instance> both = new ArrayList<>(newest);
            both.addAll(missing);
            shown = Optional.of(List.copyOf(both));
            settle(nowNanos);
        }
    }

    void unheard(long nowNanos) {
        refill.unheard(nowNanos);
    }

    /** Returns the effective list, or empty before the first response. */
    Optional<List<Instance>> believed(long nowNanos) {
        settle(nowNanos);
        return shown;
    }

    /** Returns the time until retained instances are removed, or empty if none are retained. */
    Optional<Duration> doubtLeft(long nowNanos) {
        settle(nowNanos);
        return doubtedUntil.isPresent()
                ? Optional.of(Duration.ofNanos(doubtedUntil.getAsLong() - nowNanos))
                : Optional.empty();
    }

    private void settle(long nowNanos) {
        if (doubtedUntil.isPresent() && nowNanos - doubtedUntil.getAsLong() >= 0) {
            doubtedUntil = OptionalLong.empty();
            shown = Optional.of(newest);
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
