// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.watches;

import io.tagbahn.client.internal.cache.DiscoveryCache;
import io.tagbahn.client.internal.cache.Retainer;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.RegistryException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The result of a query that is followed by watching. It treats an outage as the {@link DiscoveryCache} does: the last result
 * is served as stale, and missing instances are retained during the grace period. It saves each result for the client's
 * cache file, and falls back on the cached one if it starts during an outage.
 *
 * <p>Updated by one thread at a time; readable from any thread.
 */
public final class FollowedResult<A> {

    /** How often a result with retained instances is checked for withdrawals and for the end of the grace period. */
    private static final Duration RECHECK = Duration.ofMillis(250);

    /** @param staleSinceNanos when the client learned that the result may no longer be current */
    private record Known<A>(A result, OptionalLong staleSinceNanos) {}

    private final ClientContext runtime;
    private final LookupQuery<A> query;
    private final DiscoveryCache outages;
    private final Retainer<A> retainer;
    private final Runnable recheck;
    private volatile @Nullable Known<A> known;
    private volatile boolean isRecheckScheduled;

    /**
     * @param outages tracks the outages and grace periods
     * @param recheck passes the registry's last result to {@link #answered} again; runs on the timer thread
     */
    public FollowedResult(ClientContext runtime, LookupQuery<A> query, DiscoveryCache outages, Runnable recheck) {
        this.runtime = runtime;
        this.query = query;
        this.outages = outages;
        this.retainer = new Retainer<>(query, runtime.missingHosts());
        this.recheck = recheck;
    }

    /** Returns the result with its marks, if there is one. */
    public Optional<A> result() {
        Known<A> now = known;
        if (now == null || now.staleSinceNanos().isEmpty()) {
            return Optional.ofNullable(now).map(Known::result);
        }
        long ageNanos =
                Math.max(0, runtime.nanos().getAsLong() - now.staleSinceNanos().getAsLong());
        return Optional.of(
                query.aged(now.result(), DegradedReason.INCOMPLETE, new Freshness(Duration.ofNanos(ageNanos), true)));
    }

    public boolean isStale() {
        Known<A> now = known;
        return now != null && now.staleSinceNanos().isPresent();
    }

    /** Applies a result from the registry. Returns false if that leaves {@link #result} as it was. */
    public boolean answered(A fresh) {
        return answered(fresh, Set.of());
    }

    /** Like {@link #answered(Object)}, but does not retain the rejected instances. */
    @SuppressWarnings(
            "ReferenceEquality") // comparing the contents of a current result would cost as much as receiving them
    public boolean answered(A fresh, Set<InstanceId> rejected) {
        Known<A> before = known;
        long nowNanos = runtime.nanos().getAsLong();
        long sinceNanos = before == null ? nowNanos : before.staleSinceNanos().orElse(nowNanos);
        Duration gracePeriod = runtime.config().kept().refillTime();
        boolean isYoung = nowNanos - sinceNanos < gracePeriod.toNanos();
        boolean isMarked = retainer.observeMark(fresh, nowNanos, gracePeriod);
        boolean isSuspect = outages.isInGracePeriod() || (isMarked && isYoung);
        Optional<A> merged = retainer.merge(
                fresh,
                Optional.ofNullable(before)
                        .filter(each -> isSuspect)
                        .map(Known::result)
                        .map(result -> rejected.isEmpty() ? result : query.without(result, rejected)));
        if (merged.isEmpty()) {
            known = new Known<>(fresh, OptionalLong.empty());
            runtime.save(query, fresh, Duration.ZERO);
            return before == null || before.staleSinceNanos().isPresent() || before.result() != fresh;
        }
        Known<A> after = new Known<>(merged.get(), OptionalLong.of(sinceNanos));
        known = after;
        runtime.save(query, after.result(), Duration.ofNanos(nowNanos - sinceNanos));
        scheduleRecheck();
        return !after.equals(before);
    }

    private void scheduleRecheck() {
        if (!isRecheckScheduled && !runtime.isClosed()) {
            isRecheckScheduled = true;
            runtime.polling().after(RECHECK, () -> {
                isRecheckScheduled = false;
                recheck.run();
            });
        }
    }

    /** Notes a failure. Returns whether the last result is served as stale, as it is in an outage or if the new one is too large. */
    public boolean failed(RegistryException error) {
        boolean isOutage = outages.recordFailure(error);
        Known<A> before = known;
        boolean keepsResult = isOutage || Failures.isTooLarge(error);
        if (isOutage && before == null) {
            runtime.cached(query).ifPresent(cached -> startFrom(cached.result(), cached.age()));
        } else if (keepsResult && before != null && before.staleSinceNanos().isEmpty()) {
            startFrom(before.result(), Duration.ZERO);
        }
        return keepsResult;
    }

    /** Serves a result of this age as stale until the registry responds. */
    public void startFrom(A result, Duration age) {
        known = new Known<>(result, OptionalLong.of(runtime.nanos().getAsLong() - age.toNanos()));
    }

    void forget() {
        known = null;
    }
}
