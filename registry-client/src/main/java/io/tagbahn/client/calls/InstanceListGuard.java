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
 * What the registry has said of a target's instances, and what of it is believed.
 *
 * <p>A list that lacks instances takes them away at once, unless there is reason to doubt it: it says of itself that it is
 * incomplete; it is empty; or the registry could not be asked for a while just before, and may have been started anew,
 * knowing only those that have registered again. Then what it lacks is kept for {@link #DOUBT}.
 */
final class InstanceListGuard {

    /** A lease, in which everybody who is alive has registered again. */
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

    /** Absent where the registry has not said anything yet. */
    Optional<List<Instance>> believed(long nowNanos) {
        settle(nowNanos);
        return shown;
    }

    /** How long until what is believed changes by time alone; absent where nothing is doubted. */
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
