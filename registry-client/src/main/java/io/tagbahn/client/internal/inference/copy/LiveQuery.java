// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.internal.cache.DiscoveryCache;
import io.tagbahn.client.internal.hosts.Ranking;
import io.tagbahn.client.internal.inference.mirror.Lag;
import io.tagbahn.client.internal.inference.mirror.OwnerThread;
import io.tagbahn.client.internal.inference.reports.QueryReports;
import io.tagbahn.client.internal.inference.reports.QueryReports.Selected;
import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.client.internal.watches.FollowedResult;
import io.tagbahn.client.internal.watches.WatchDelivery;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.MatchQuery;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the result of one query by concept of a {@code SemanticCopy} up to date.
 *
 * <p>Updated on the copy's thread; readable from any thread.
 */
public final class LiveQuery {

    private static final Logger log = LoggerFactory.getLogger(LiveQuery.class);

    /** @param rejected former hosts that were withdrawn or no longer match, and so get no grace period */
    public record Update(SemanticAnswer answer, Ranking ranking, Set<InstanceId> rejected) {}

    /** @param gracePeriod how long the follower retains hosts that have vanished or were lost */
    public record Follower(WatchDelivery<Update> delivery, Duration gracePeriod) {}

    private enum State {
        /** The first result has not arrived yet. */
        LOADING,
        /** There is a result, which may be stale. */
        SERVING,
        /** The copy cannot answer the query, and has no result that it may serve instead. */
        FAILED
    }

    private final ClientContext runtime;
    private final MatchQuery query;
    private final RegistryCopy data;
    private final QueryReports reports;
    private final FollowedResult<SemanticAnswer> followed;
    private final RetainedHosts retained;
    private final DiscoveryCache outages;

    private final CoalescingTask refreshTask;
    private final CompletableFuture<Void> loaded = new CompletableFuture<>();
    private volatile State state = State.LOADING;
    private volatile long usedNanos;

    private volatile Lag lag = new Lag();
    private volatile LongPredicate isCatchingUp = nanos -> false;
    /** When the last refresh began that has ended. */
    private volatile long refreshedNanos;

    private volatile Optional<Selected> selected = Optional.empty();

    private Set<InstanceId> rejected = Set.of();

    /** Since when the previous result has been served because data is on its way. */
    private OptionalLong waitingSinceNanos = OptionalLong.empty();

    /** When the query last failed, which starts a grace period in its followers. */
    private OptionalLong failedNanos = OptionalLong.empty();

    /** The callers that follow the result, and whether each has received the current one. */
    private final Map<Follower, Boolean> followers = new ConcurrentHashMap<>();

    /** @param outages tracks the outages and grace periods of the whole copy */
    public LiveQuery(
            ClientContext runtime,
            MatchQuery query,
            LookupQuery.Semantic lookup,
            RegistryCopy data,
            DiscoveryCache outages,
            QueryReports reports,
            OwnerThread thread) {
        this.runtime = runtime;
        this.query = query;
        this.data = data;
        this.reports = reports;
        this.refreshTask = new CoalescingTask(thread, runtime.timer(), this::refresh);
        this.outages = outages;
        this.followed = new FollowedResult<>(runtime, lookup, outages, refreshTask::request);
        this.retained = new RetainedHosts(runtime, query, data, thread, refreshTask::request);
        this.usedNanos = runtime.nanos().getAsLong();
        this.refreshedNanos = usedNanos;
    }

    public MatchQuery query() {
        return query;
    }

    /** Returns when the result was last read. */
    public long usedNanos() {
        return usedNanos;
    }

    /** Completes when there is a result or a failure, or when the query is closed. */
    public CompletableFuture<Void> loaded() {
        return loaded;
    }

    /** Returns the result, if there is one. */
    public Optional<SemanticAnswer> answer(Optional<InvalidArgument> reasoningFailure) {
        usedNanos = runtime.nanos().getAsLong();
        Lag known = lag; // read first, so that an old result never loses its marks
        Optional<SemanticAnswer> answer = state == State.SERVING ? followed.result() : Optional.empty();
        if (answer.isPresent() && answer.get().freshness().stale()) {
            runtime.calls().counters().servedStale(answer.get().freshness().age());
        }
        return answer.map(result -> known.mark(result, reasoningFailure, runtime));
    }

    /**
     * Delivers the result and its changes to a follower. The {@link Lag} does not mark these results as incomplete,
     * because the follower would then retain hosts that have departed.
     */
    public void addFollower(Follower follower) {
        followers.put(follower, false);
        refreshSoon();
    }

    public void removeFollower(Follower follower) {
        followers.remove(follower);
    }

    public boolean hasFollowers() {
        return !followers.isEmpty();
    }

    /** Returns whether a result with a change from before this time is on its way to the followers. */
    public boolean isCatchingUp(long nanos) {
        return (refreshTask.isPending() && refreshedNanos - nanos <= 0)
                || isCatchingUp.test(nanos)
                || followers.keySet().stream()
                        .anyMatch(follower -> follower.delivery().isPending());
    }

    /** Schedules a refresh. */
    public void refreshSoon() {
        refreshTask.request();
    }

    /** Recomputes the result, or keeps the previous one while data is loading. A failure affects only this query. */
    private void refresh() {
        long beganNanos = runtime.nanos().getAsLong();
        try {
            Lag next = new Lag();
            Optional<SemanticAnswer> answer = data.answer(query, next);
            answer.ifPresent(fresh -> {
                report(new Selected(fresh.matches(), next));
                publish(fresh);
            });
            waitingSinceNanos = answer.isPresent() || state == State.LOADING
                    ? OptionalLong.empty()
                    : OptionalLong.of(waitingSinceNanos.orElseGet(runtime.nanos()));
            waitingSinceNanos.ifPresent(next::lacksChange);
            lag = next;
            isCatchingUp = next::isCatchingUp;
        } catch (RuntimeException e) {
            log.debug("cannot update the result of a semantic query", e);
            isCatchingUp = nanos -> false;
            Selected.after(e).ifPresent(this::report);
            fail(Failures.of(e));
        }
        refreshedNanos = beganNanos;
        if (state != State.LOADING) {
            loaded.complete(null);
        }
    }

    private void fail(RegistryException failure) {
        failedNanos = OptionalLong.of(runtime.nanos().getAsLong());
        state = followed.failed(failure) && followed.isStale() ? State.SERVING : State.FAILED;
        followers.replaceAll((follower, isCurrent) -> {
            follower.delivery().deliver(state == State.SERVING ? update() : Optional.empty(), Optional.of(failure));
            return false;
        });
    }

    private void report(Selected latest) {
        selected = Optional.of(latest);
        reports.answered(query, this::selected);
    }

    /** Returns the last result, without the hosts that are only retained. */
    public Optional<Selected> selected() {
        return selected;
    }

    private void publish(SemanticAnswer fresh) {
        Set<InstanceId> rejectedBefore = rejected;
        rejected = findRejected(fresh);
        boolean hasChanged = followed.answered(fresh, rejected) || !rejectedBefore.containsAll(rejected);
        state = State.SERVING;
        followers.replaceAll((follower, isCurrent) -> {
            if (hasChanged || !isCurrent) {
                follower.delivery().deliver(update(), Optional.empty());
            }
            return true;
        });
    }

    /** Returns the rejected hosts. Their records are read only while the result or a follower may be retaining them. */
    private Set<InstanceId> findRejected(SemanticAnswer fresh) {
        boolean isRecovering = outages.isInGracePeriod() || fresh.mayBeIncomplete();
        Duration gracePeriod = followers.keySet().stream()
                .map(Follower::gracePeriod)
                .reduce(runtime.config().kept().refillTime(), BinaryOperator.maxBy(Comparator.naturalOrder()));
        boolean followsFailure = failedNanos.isPresent()
                && runtime.nanos().getAsLong() - failedNanos.getAsLong() < gracePeriod.toNanos();
        if (isRecovering
                || (hasFollowers() && (followsFailure || fresh.matches().isEmpty()))) {
            followed.result().ifPresent(earlier -> retained.retain(earlier, gracePeriod));
        } else {
            retained.clear();
        }
        Set<InstanceId> ids = new HashSet<>(retained.update(fresh, fresh, isRecovering));
        if (hasFollowers() && !isRecovering) {
            ids.addAll(data.disqualified(query));
        }
        return ids;
    }

    private Optional<Update> update() {
        return followed.result().map(answer -> new Update(answer, Ranking.NONE, rejected));
    }

    public void close() {
        retained.close();
        refreshTask.end();
        loaded.complete(null);
    }
}
