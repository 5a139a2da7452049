// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.internal.cache.DiscoveryCache;
import io.tagbahn.client.internal.hosts.Ranking;
import io.tagbahn.client.internal.inference.mirror.Inferred;
import io.tagbahn.client.internal.inference.mirror.Lag;
import io.tagbahn.client.internal.inference.mirror.OwnerThread;
import io.tagbahn.client.internal.inference.reports.QueryReports;
import io.tagbahn.client.internal.inference.reports.QueryReports.Selected;
import io.tagbahn.client.internal.inference.selectors.SavedRankings;
import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.SemanticAnswers;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.client.internal.watches.FollowedResult;
import io.tagbahn.client.internal.watches.WatchDelivery;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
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
 * Keeps the result of one query of a {@code SemanticCopy} up to date.
 *
 * <p>Updated on the copy's thread; readable from any thread.
 */
public final class LiveQuery {

    private static final Logger log = LoggerFactory.getLogger(LiveQuery.class);

    /** @param rejected former hosts that were withdrawn or no longer match, and so get no grace period */
    public record Update(SemanticAnswer answer, Ranking ranking, Set<InstanceId> rejected) {
        boolean lacksHost() {
            return answer.matches().stream().noneMatch(SemanticAnswers::canTakeCalls);
        }
    }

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
    private final HostQuery query;
    private final RegistryCopy data;
    private final QueryReports reports;
    private final LookupQuery.Semantic cacheKey;
    private final FollowedResult<SemanticAnswer> followed;
    private final RetainedHosts retained;
    private final Optional<LastResort> lastResort;
    private final DiscoveryCache outages;

    private final CoalescingTask refreshTask;
    private final CompletableFuture<Void> loaded = new CompletableFuture<>();
    private volatile State state = State.LOADING;
    private volatile long usedNanos;

    /** Whether the application has read the result, and not only a review. */
    private volatile boolean wasRead;

    /** When a follower last left. */
    private volatile OptionalLong leftNanos = OptionalLong.empty();

    private volatile Lag lag = new Lag();
    private volatile LongPredicate isCatchingUp = nanos -> false;
    /** When the last refresh began that has ended. */
    private volatile long refreshedNanos;

    private volatile Optional<Selected> selected = Optional.empty();

    private Optional<List<String>> providers = Optional.empty();
    private Ranking ranking = Ranking.NONE;
    private Set<InstanceId> rejected = Set.of();

    /** Whether the result has hosts from the cache file, which the state of the selectors does not know. */
    private volatile boolean hasSavedHosts;

    /** Since when the previous result has been served because data is on its way. */
    private OptionalLong waitingSinceNanos = OptionalLong.empty();

    /** When the query last failed, which starts a grace period in its followers. */
    private OptionalLong failedNanos = OptionalLong.empty();

    /** The callers that follow the result, and whether each has received the current one. */
    private final Map<Follower, Boolean> followers = new ConcurrentHashMap<>();

    /** @param outages tracks the outages and grace periods of the whole copy */
    public LiveQuery(
            ClientContext runtime,
            HostQuery query,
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
        this.cacheKey = lookup;
        this.followed = new FollowedResult<>(runtime, lookup, outages, refreshTask::request);
        this.retained = new RetainedHosts(runtime, query, data, thread, refreshTask::request);
        this.lastResort = query instanceof SparqlSelector selector
                ? Optional.of(new LastResort(selector, lookup, data, runtime.polling(), refreshTask::request))
                : Optional.empty();
        this.usedNanos = runtime.nanos().getAsLong();
        this.refreshedNanos = usedNanos;
    }

    public HostQuery query() {
        return query;
    }

    /** Returns the number of tags in the result. */
    public int size() {
        return followed.result().map(answer -> answer.matches().size()).orElse(0);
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
        wasRead = true;
        Lag known = lag; // read first, so that an old result never loses its marks
        Optional<SemanticAnswer> answer = state == State.SERVING ? result() : Optional.empty();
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
        data.retainFor(follower.gracePeriod());
        followers.put(follower, false);
        refreshSoon();
    }

    public void removeFollower(Follower follower) {
        followers.remove(follower);
        leftNanos = OptionalLong.of(runtime.nanos().getAsLong());
    }

    public boolean wasRead() {
        return wasRead;
    }

    /** Returns whether the last follower left this long ago, and nobody has asked since. A stale result stays, because it could not be fetched again. */
    public boolean isAbandonedFor(Duration time) {
        OptionalLong left = leftNanos;
        return left.isPresent()
                && !hasFollowers()
                && !followed.isStale()
                && usedNanos - left.getAsLong() <= 0
                && runtime.nanos().getAsLong() - left.getAsLong() >= time.toNanos();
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
            Optional<Inferred> answer = data.answer(query(), next);
            if (answer.isPresent() && next.registryFailure().isPresent()) {
                publishStale(
                        answer.get(),
                        Duration.ofNanos(next.ageNanos(runtime)),
                        next.registryFailure().get());
            } else if (answer.isPresent()) {
                report(new Selected(answer.get().examined().matches(), next));
                publish(answer.get());
            } else if (state == State.SERVING && updateLastResort()) {
                followers.keySet().forEach(this::deliver);
            }
            waitingSinceNanos = answer.isPresent() || state == State.LOADING
                    ? OptionalLong.empty()
                    : OptionalLong.of(waitingSinceNanos.orElseGet(runtime.nanos()));
            waitingSinceNanos.ifPresent(next::lacksChange);
            lag = next;
            Lag ofCalls = new Lag();
            ofCalls.add(next);
            lastResort.ifPresent(hosts -> hosts.rankingSinceNanos().ifPresent(ofCalls::lacksChange));
            isCatchingUp = ofCalls::isCatchingUp;
        } catch (RuntimeException e) {
            log.debug("cannot update the result of a semantic query", e);
            isCatchingUp = nanos -> false;
            Selected.after(e).ifPresent(this::report);
            fail(Failures.of(e), /* hasNewResult= */ false);
        }
        refreshedNanos = beganNanos;
        if (state != State.LOADING) {
            loaded.complete(null);
        }
    }

    /** A selector has an answer even while the registry fails. */
    private void publishStale(Inferred found, Duration age, RegistryException failure) {
        if (!hasSavedHosts) {
            Duration oldest = Collections.max(List.of(
                    age, followed.result().map(last -> last.freshness().age()).orElse(age)));
            followed.startFrom(found.answer(), oldest);
            ranking = found.forCalls();
            rejected = Set.of();
        }
        fail(failure, /* hasNewResult= */ true);
    }

    private void fail(RegistryException failure, boolean hasNewResult) {
        failedNanos = OptionalLong.of(runtime.nanos().getAsLong());
        boolean hadResult = followed.result().isPresent();
        State next = followed.failed(failure) && followed.isStale() ? State.SERVING : State.FAILED;
        if (!hadResult && next == State.SERVING && query instanceof SparqlSelector selector) {
            hasSavedHosts = true;
            ranking = SavedRankings.load(
                    runtime, cacheKey, selector, followed.result().orElseThrow());
        }
        state = next;
        updateLastResort();
        followers.replaceAll((follower, isCurrent) -> {
            follower.delivery()
                    .deliver(
                            state == State.SERVING || hasNewResult ? updateFor(follower) : Optional.empty(),
                            Optional.of(failure));
            return false;
        });
    }

    private void report(Selected latest) {
        selected = Optional.of(latest);
        reports.answered(query, this::selected);
    }

    /** Returns the last result before a selector's limit, and without the hosts that are only retained. */
    public Optional<Selected> selected() {
        return selected;
    }

    private void publish(Inferred found) {
        SemanticAnswer fresh = found.answer();
        Set<InstanceId> rejectedBefore = rejected;
        rejected = findRejected(fresh, found.examined());
        boolean hasNewResult = query instanceof SparqlSelector selector
                ? applySelection(selector, found, fresh)
                : followed.answered(fresh, rejected);
        boolean hasChanged = updateLastResort() || hasNewResult || !rejectedBefore.containsAll(rejected);
        state = State.SERVING;
        followers.replaceAll((follower, isCurrent) -> {
            if (hasChanged || !isCurrent) {
                deliver(follower);
            }
            return true;
        });
    }

    /** The state retains the hosts of selectors, so the result retains only those from the cache file. Returns whether anything has changed. */
    private boolean applySelection(SparqlSelector selector, Inferred found, SemanticAnswer fresh) {
        Optional<SemanticAnswer> before = followed.result();
        followed.answered(
                fresh,
                hasSavedHosts ? rejected : before.map(SemanticAnswers::ids).orElse(Set.of()));
        hasSavedHosts &= followed.isStale();
        List<String> chosen = found.ranking().orElseThrow().selectedProviders();
        if (providers.isPresent() && !providers.get().equals(chosen)) {
            data.selectionLog().changed(selector, chosen);
        }
        providers = Optional.of(chosen);
        Ranking rankingBefore = ranking;
        if (!hasSavedHosts || !fresh.matches().isEmpty()) {
            ranking = found.forCalls();
            SavedRankings.save(runtime, cacheKey, selector, found);
        }
        return !followed.result().equals(before) || !ranking.equals(rankingBefore);
    }

    /** Returns the rejected hosts. Their records are read only while the result or a follower may be retaining them. */
    private Set<InstanceId> findRejected(SemanticAnswer fresh, SemanticAnswer examined) {
        boolean isRecovering = outages.isInGracePeriod() || fresh.mayBeIncomplete();
        Duration gracePeriod = followers.keySet().stream()
                .map(Follower::gracePeriod)
                .reduce(runtime.config().kept().refillTime(), BinaryOperator.maxBy(Comparator.naturalOrder()));
        boolean followsFailure = failedNanos.isPresent()
                && runtime.nanos().getAsLong() - failedNanos.getAsLong() < gracePeriod.toNanos();
        boolean mayLackHosts =
                (query instanceof MatchQuery || hasSavedHosts) && (isRecovering || (hasFollowers() && followsFailure));
        boolean lacksHosts = query instanceof MatchQuery && fresh.matches().isEmpty();
        if (mayLackHosts || (lacksHosts && hasFollowers())) {
            followed.result().ifPresent(earlier -> retained.retain(earlier, gracePeriod));
        } else {
            retained.clear();
        }
        Set<InstanceId> ids = new HashSet<>(retained.update(fresh, examined, isRecovering));
        if (hasFollowers() && !isRecovering) {
            ids.addAll(data.disqualified(query));
        }
        return ids;
    }

    private void deliver(Follower follower) {
        follower.delivery().deliver(updateFor(follower), Optional.empty());
    }

    private boolean updateLastResort() {
        return hasFollowers()
                && lastResort.flatMap(hosts -> update().map(hosts::update)).orElse(false);
    }

    private Optional<Update> update() {
        return result().map(answer ->
                new Update(answer, hasSavedHosts ? ranking.withRowsOf(answer.matches()) : ranking, rejected));
    }

    private Optional<SemanticAnswer> result() {
        return hasSavedHosts
                ? followed.result().map(saved -> SavedRankings.withValues(saved, query))
                : followed.result();
    }

    private Optional<Update> updateFor(Follower follower) {
        return lastResort
                .flatMap(hosts -> hosts.hostsFor(follower.gracePeriod()))
                .or(this::update);
    }

    public void close() {
        retained.close();
        refreshTask.end();
        loaded.complete(null);
    }
}
