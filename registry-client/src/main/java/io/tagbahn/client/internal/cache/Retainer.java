// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.cache;

import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/**
 * Retains the instances that one query's result has lost, unless the registry reports them as deregistered or drained. Used
 * by one thread at a time.
 */
public final class Retainer<A> {

    private final LookupQuery<A> query;
    private final MissingHosts missingHosts;

    /** Present while instances are retained. A later absence gets its own, so an old report never applies to it. */
    private Optional<Absence> absence = Optional.empty();

    /** Present during a run of incomplete results. */
    private OptionalLong incompleteSinceNanos = OptionalLong.empty();

    private final class Absence {
        final AtomicReference<Set<InstanceId>> withdrawn = new AtomicReference<>(Set.of());
        final MissingHosts.Subscription subscription = missingHosts.subscribe(
                /* readsRecords= */ false, Runnable::run, report -> withdrawn.set(report.withdrawn()));
    }

    public Retainer(LookupQuery<A> query, MissingHosts missingHosts) {
        this.query = query;
        this.missingHosts = missingHosts;
    }

    /**
     * Notes the mark of a fresh result, and returns whether that is a reason to retain what the result lacks. A mark that has lasted for a
     * grace period explains no new absence, so that a host whose lease expires on a node without a majority is dropped as usual.
     */
    public boolean observeMark(A fresh, long nowNanos, Duration gracePeriod) {
        if (query.degradedReason(fresh) != DegradedReason.INCOMPLETE) {
            incompleteSinceNanos = OptionalLong.empty();
            return false;
        }
        incompleteSinceNanos = OptionalLong.of(incompleteSinceNanos.orElse(nowNanos));
        return absence.isPresent() || nowNanos - incompleteSinceNanos.getAsLong() < gracePeriod.toNanos();
    }

    /**
     * Returns a fresh result together with the known instances that it lacks, or empty if the fresh result stands as it is.
     *
     * @param known the previous result, or empty if the fresh one can be trusted
     */
    public Optional<A> merge(A fresh, Optional<A> known) {
        Optional<A> kept = known.map(this::withoutWithdrawn)
                .filter(each -> !query.hasMoved(fresh, each) && !query.covers(fresh, each));
        follow(kept.map(each -> missing(each, fresh)));
        return kept.map(each -> query.merge(fresh, each));
    }

    /** Like {@link #merge}, for a response that there are no instances. */
    Optional<A> keep(Optional<A> known) {
        Optional<A> kept = known.map(this::withoutWithdrawn).filter(each -> !query.isEmpty(each));
        follow(kept.map(each -> query.allInstances(each).toList()));
        return kept;
    }

    private A withoutWithdrawn(A known) {
        Set<InstanceId> withdrawn =
                absence.map(each -> each.withdrawn.getAndSet(Set.of())).orElse(Set.of());
        return withdrawn.isEmpty() ? known : query.without(known, withdrawn);
    }

    private void follow(Optional<List<Instance>> missing) {
        absence = missing.map(instances -> absence.orElseGet(Absence::new));
        absence.ifPresent(each -> each.subscription.ask(missing.orElseThrow()));
    }

    private List<Instance> missing(A known, A fresh) {
        Set<InstanceId> present = query.allInstances(fresh).map(Instance::id).collect(Collectors.toSet());
        return query.allInstances(known)
                .filter(instance -> !present.contains(instance.id()))
                .toList();
    }
}
