// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.internal.inference.mirror.Fallbacks;
import io.tagbahn.client.internal.inference.mirror.Inferred;
import io.tagbahn.client.internal.inference.mirror.Lag;
import io.tagbahn.client.internal.inference.mirror.NamespaceTags;
import io.tagbahn.client.internal.inference.mirror.OntologySource;
import io.tagbahn.client.internal.inference.mirror.OwnerThread;
import io.tagbahn.client.internal.inference.mirror.QueryQueue;
import io.tagbahn.client.internal.inference.selectors.VanishedProviders;
import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.WatchUpdate;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.client.internal.watches.LatestResponse;
import io.tagbahn.client.internal.watches.Poll;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.closure.TermClosure;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The data from which a {@code SemanticCopy} answers: the ontologies, the client's namespace and its fallbacks.
 * Confined to the copy's thread, except where noted.
 *
 * <p>The fallback list is fetched, and a fallback is copied, only once a query has found nothing before it, or a caller
 * has {@linkplain #prepare prepared} a selector. If the token may not list a fallback, or the ontologies do not fit the
 * heap, the registry runs the query, and its result is watched instead.
 */
public final class RegistryCopy {

    /** How often the registry's ontology version and the fallback list are polled. */
    private static final Duration POLL_EVERY = Duration.ofSeconds(2);

    /** @param ready completes when no value of the selector would wait for the registry */
    public record Preparation(SparqlSelector selector, CompletableFuture<Void> ready) {}

    /** A query that the registry runs. */
    private record Delegation(MatchQuery sent, LatestResponse<SemanticAnswer> response) {}

    private final ClientContext runtime;
    private final OntologySource source;
    private final OwnerThread thread;
    private final Consumer<MatchQuery> listener;
    private final NamespaceTags tags;
    private final NamespaceCopy own;
    private final Poll<OntologySource.Compiled> ontologies;
    private final Poll<Optional<List<Namespace>>> fallbackList;
    private final Map<Namespace, NamespaceCopy> fallbacks = new ConcurrentHashMap<>();
    private final Map<MatchQuery, Delegation> delegations = new HashMap<>();
    private final List<Preparation> preparations = new CopyOnWriteArrayList<>();
    private final CopyFailures failures;
    private final SelectionLog selectionLog;
    private final AtomicLong graphChanges = new AtomicLong();
    private final AtomicReference<CompletableFuture<Long>> nextChange =
            new AtomicReference<>(new CompletableFuture<>());
    private final Runnable stateListener;
    private volatile boolean isClosed;
    /** The longest time for which a caller has retained vanished hosts. */
    private volatile Duration gracePeriod = Duration.ZERO;

    /** Since when the tags or the ontologies have been unreadable. */
    private volatile OptionalLong failingSinceNanos = OptionalLong.empty();

    /**
     * @param listener called with each query by concept whose result may have changed
     * @param allChanged called if the result of any such query may have changed
     * @param stateListener called if any selection may have changed
     * @param failureLog called once for each cause that keeps the copy from following the registry
     */
    public RegistryCopy(
            ClientContext runtime,
            OntologySource source,
            NamespaceTags tags,
            Consumer<MatchQuery> listener,
            Runnable allChanged,
            Runnable stateListener,
            Consumer<RegistryException> failureLog) {
        this.failures = new CopyFailures(failureLog);
        this.selectionLog = new SelectionLog(runtime.nanos());
        this.runtime = runtime;
        this.source = source;
        this.tags = tags;
        this.thread = tags.thread();
        this.listener = listener;
        this.stateListener = stateListener;
        this.own = new NamespaceCopy(
                tags,
                listener,
                () -> {
                    logInputFailures();
                    stateChanged();
                },
                graphChanges,
                this::gracePeriod);
        this.ontologies = new Poll<>(runtime.polling(), POLL_EVERY, source::current, thread, () -> {
            logInputFailures();
            tags.applyOntologies();
            fallbacks.values().forEach(copy -> copy.tags().applyOntologies());
            allChanged.run();
            stateChanged();
        });
        this.fallbackList = new Poll<>(runtime.polling(), POLL_EVERY, () -> Fallbacks.fetch(runtime), thread, () -> {
            dropFormerFallbacks();
            prepareFallbacks();
            allChanged.run();
            stateChanged();
        });
    }

    /**
     * Starts loading. The result completes when the tags have arrived, and the ontologies are compiled or have failed.
     * Thread-safe.
     */
    public CompletableFuture<Void> start() {
        own.start();
        ontologies.start();
        return CompletableFuture.allOf(tags.loaded(), ontologies.first());
    }

    /** Returns why the tags or the ontologies cannot be read, if waiting is unlikely to help. Thread-safe. */
    public Optional<RegistryException> refusal() {
        return Stream.of(tags.entries().failure(), ontologies.failure())
                .flatMap(Optional::stream)
                .filter(Failures::isLasting)
                .findFirst();
    }

    /** Returns how often a graph that selectors read has changed. Thread-safe. */
    public long graphChanges() {
        return graphChanges.get();
    }

    /** Completes with the time of the next change of any state that selectors read. Thread-safe. */
    CompletableFuture<Long> nextChange() {
        return Objects.requireNonNull(nextChange.get());
    }

    private void stateChanged() {
        logFailure(own, copies().flatMap(copy -> copy.hostFailure().stream()).findFirst());
        Objects.requireNonNull(nextChange.getAndSet(new CompletableFuture<>()))
                .complete(runtime.nanos().getAsLong());
        completePreparations();
        stateListener.run();
    }

    /** Returns whether the copy follows the candidates of any selector. Thread-safe. */
    public boolean hasSelectors() {
        return own.state().filter(state -> !state.queries().isEmpty()).isPresent();
    }

    /** Returns whether the copy follows the candidates of a selector. Thread-safe. */
    boolean covers(SparqlSelector selector) {
        return own.state().filter(state -> state.covers(selector)).isPresent();
    }

    /** Thread-safe, like the next four methods. */
    ClientContext client() {
        return runtime;
    }

    OwnerThread thread() {
        return thread;
    }

    /** Runs a task on the copy's thread, even if its queue is full at first. */
    public void runOnThread(Runnable task) {
        new CoalescingTask(thread, runtime.timer(), task).request();
    }

    QueryQueue queue() {
        return tags.selectors().queue();
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Returns whether any state that selectors read has a host. Thread-safe. */
    public boolean lists(Instance host) {
        return copies().anyMatch(copy -> copy.lists(host));
    }

    /** Returns whether a host has entered such a state after a time, whether or not it is new. Thread-safe. */
    public boolean hasArrived(InstanceId id, long afterNanos) {
        return copies().anyMatch(copy -> copy.hasArrived(id, afterNanos));
    }

    /** Thread-safe. */
    SelectionLog selectionLog() {
        return selectionLog;
    }

    /** Covers what a copy reads even without a query. Any other failure is logged when it affects a query. */
    private void logInputFailures() {
        failures.update(tags, tags.entries().failure());
        // A registry that has just restarted may list only some of its tags, which says nothing about whether all of
        // them fit.
        Optional<RegistryException> tooLarge = tags.entries().failure().filter(Failures::isTooLarge);
        if (tooLarge.isPresent()
                || (tags.entries().failure().isEmpty()
                        && tags.entries().degradedReason() != DegradedReason.INCOMPLETE)) {
            failures.update(tags.entries(), tooLarge);
        }
        failures.update(ontologies, ontologies.failure());
        failingSinceNanos = tags.entries().failure().or(ontologies::failure).isPresent()
                ? OptionalLong.of(failingSinceNanos.orElseGet(runtime.nanos()))
                : OptionalLong.empty();
    }

    /** A fallback that the token may not list is no failure, because the registry then runs the query. */
    private void logFallbackFailure(Namespace name) {
        failures.update(
                name,
                Optional.ofNullable(fallbacks.get(name))
                        .filter(copy -> !copy.isNotAllowed())
                        .flatMap(copy -> copy.tags().entries().failure()));
    }

    /**
     * Returns the result of a query, or empty if data is still on its way. The listeners hear of every change to it
     * until the query is {@linkplain #release released}.
     *
     * @throws RegistryException if the query is invalid, or if the data cannot be kept current
     */
    Optional<SemanticAnswer> answer(MatchQuery query, Lag lag) {
        thread.assertCurrent();
        try {
            Optional<SemanticAnswer> answer = search(query, lag).map(Inferred::answer);
            logFailure(query, Optional.empty());
            return answer;
        } catch (RuntimeException e) {
            logFailure(query, Optional.of(Failures.of(e)));
            throw e;
        }
    }

    /** Logs a query's failure once. An invalid query is not logged, because whoever asked it gets the error. */
    void logFailure(Object query, Optional<RegistryException> failure) {
        failures.update(
                query, failure.filter(error -> Failures.isTooLarge(error) || !Failures.isInvalidRequest(error)));
    }

    /** Makes one pass of a selection: over the client's namespace, and then over its fallbacks. Thread-safe. */
    Optional<Inferred> select(SelectionRun run) {
        lastOf(ontologies, run.lag()).ifPresent(OntologySource.Compiled::require);
        Optional<Inferred> answer = own.select(run)
                .flatMap(found -> needsFallback(found) ? selectInFallbacks(run, found) : Optional.of(found));
        run.lag().registryFailure().ifPresent(failure -> {
            if (failure instanceof NotFound) {
                throw failure; // nothing is left of a deleted namespace
            }
            run.lag().isStaleSince(failingSinceNanos.orElseGet(runtime.nanos()));
        });
        return answer;
    }

    /** Returns the value of a poll. If the poll fails, a selection goes on with the last one. */
    private static <T> Optional<T> lastOf(Poll<T> poll, Lag lag) {
        if (poll.last().isEmpty()) {
            return poll.value();
        }
        poll.failure().ifPresent(lag::registryFailed);
        return poll.last();
    }

    private Optional<Inferred> selectInFallbacks(SelectionRun run, Inferred empty) {
        Optional<Optional<List<Namespace>>> list = lastOf(fallbackList, run.lag());
        if (list.isEmpty()) {
            run.lacks(fallbackList::start);
            return Optional.empty();
        }
        Optional<Inferred> answer = Optional.of(list.get().isPresent() ? empty : Fallbacks.unsearched(empty));
        for (Namespace name : list.get().orElse(List.of())) {
            if (answer.filter(Fallbacks::continues).isEmpty()) {
                break;
            }
            Inferred before = answer.get();
            NamespaceCopy copy = fallbacks.get(name);
            if (copy == null) {
                run.lacks(() -> fallbackNames().stream()
                        .filter(name::equals)
                        .forEach(_ -> fallbacks.computeIfAbsent(name, this::startFallback)));
                return Optional.empty();
            } else if (copy.isNotAllowed()) {
                return Optional.of(Fallbacks.unsearched(before));
            }
            answer = copy.select(run).map(next -> Fallbacks.combine(before, next));
        }
        return answer;
    }

    /** Remembers the hosts that vanish for at least this long. Thread-safe. */
    public synchronized void retainFor(Duration time) {
        gracePeriod = time.compareTo(gracePeriod) > 0 ? time : gracePeriod;
    }

    Duration gracePeriod() {
        return gracePeriod;
    }

    /** Returns the former hosts of a query by concept that are known not to match it. */
    Set<InstanceId> disqualified(MatchQuery query) {
        return copies().flatMap(copy -> copy.disqualified(query)).collect(Collectors.toSet());
    }

    /** Returns whether a query by concept, which the copy follows, would list the hosts of an entry. Thread-safe. */
    public boolean matches(MatchQuery query, String entry) {
        return copies().anyMatch(copy -> copy.matches(query, entry));
    }

    /** Returns the hosts of selectors that have vanished within a time. Thread-safe. */
    Set<InstanceId> vanishedWithin(Duration time) {
        return copies().flatMap(copy -> copy.vanished().stream())
                .flatMap(known -> known.within(time))
                .collect(Collectors.toSet());
    }

    /** Returns the vanished hosts that a selector would choose, from the first namespace that has any. Thread-safe. */
    CompletableFuture<Optional<Inferred>> selectVanished(
            SparqlSelector selector, Duration time, BooleanSupplier isWanted) {
        CompletableFuture<Optional<Inferred>> first = CompletableFuture.completedFuture(Optional.empty());
        Stream<NamespaceCopy> others = fallbackNames().stream().flatMap(name -> Stream.ofNullable(fallbacks.get(name)));
        for (VanishedProviders next : Stream.concat(Stream.of(own), others)
                .flatMap(copy -> copy.vanished().stream())
                .toList()) {
            first = first.thenCompose(found -> found.isPresent()
                    ? CompletableFuture.completedFuture(found)
                    : next.select(selector, time, isWanted));
        }
        return first;
    }

    private boolean needsFallback(Inferred found) {
        return runtime.config().fallback() && Fallbacks.continues(found);
    }

    private Optional<Inferred> search(MatchQuery query, Lag lag) {
        return ontologies.value().flatMap(compiled -> {
            if (compiled.isDelegated()) {
                own.release(query);
                return watchInRegistry(query, query);
            }
            TermClosure closure = compiled.require();
            closure.concepts().resolve(query.pattern());
            return searchNamespaces(query, closure, lag)
                    .map(answer -> Fallbacks.checkUnambiguous(answer, query, closure));
        });
    }

    private Optional<Inferred> searchNamespaces(MatchQuery query, TermClosure closure, Lag lag) {
        Optional<Inferred> answer = own.match(query, lag).map(Inferred::new);
        if (answer.isEmpty()) {
            return answer;
        }
        if (!needsFallback(answer.get())) {
            releaseFallbacks(query, List.of());
            return answer;
        }
        fallbackList.start();
        return fallbackList
                .value()
                .flatMap(list -> list.isPresent()
                        ? searchFallbacks(query, closure, answer.get(), list.get(), lag)
                        : delegate(query, closure, answer.get()));
    }

    private Optional<Inferred> searchFallbacks(
            MatchQuery query, TermClosure closure, Inferred empty, List<Namespace> list, Lag lag) {
        Inferred answer = empty;
        int tried = 0;
        while (tried < list.size() && Fallbacks.continues(answer)) {
            NamespaceCopy copy = fallbacks.computeIfAbsent(list.get(tried++), this::startFallback);
            if (copy.isNotAllowed()) {
                return delegate(query, closure, answer);
            }
            Optional<Inferred> next = copy.match(query, lag).map(Inferred::new);
            if (next.isEmpty()) {
                return next;
            }
            answer = Fallbacks.combine(answer, next.get());
        }
        releaseFallbacks(query, list.subList(0, tried));
        return Optional.of(answer);
    }

    private NamespaceCopy startFallback(Namespace name) {
        Runnable statusListener = () -> {
            logFallbackFailure(name);
            stateChanged();
        };
        NamespaceCopy copy = new NamespaceCopy(
                        tags.inNamespace(name), listener, statusListener, graphChanges, this::gracePeriod)
                .start();
        preparations.forEach(prepared -> copy.followCandidates(prepared.selector()));
        return copy;
    }

    private Optional<Inferred> delegate(MatchQuery query, TermClosure closure, Inferred empty) {
        return source.infersLikeTheRegistry()
                ? watchInRegistry(query, query)
                : watchInRegistry(query, Fallbacks.forRegistry(query, closure))
                        .map(found -> Fallbacks.rematch(empty, found, query, closure));
    }

    private Optional<Inferred> watchInRegistry(MatchQuery query, MatchQuery sent) {
        Delegation delegation = delegations.get(query);
        if (delegation == null || !delegation.sent().equals(sent)) {
            endDelegation(query);
            LookupQuery<?> target = new LookupQuery.Semantic(sent, Optional.empty());
            delegation = new Delegation(
                    sent,
                    new LatestResponse<>(runtime, target, WatchUpdate::semantic, thread, () -> listener.accept(query)));
            delegations.put(query, delegation);
        }
        Optional<RegistryException> failure = delegation.response().failure();
        if (failure.isPresent()) {
            throw failure.get();
        }
        return delegation.response().result().map(Inferred::new);
    }

    private void endDelegation(MatchQuery query) {
        Delegation delegation = delegations.remove(query);
        if (delegation != null) {
            delegation.response().close();
        }
    }

    private void releaseFallbacks(MatchQuery query, List<Namespace> needed) {
        endDelegation(query);
        fallbacks.forEach((name, copy) -> {
            if (!needed.contains(name)) {
                copy.release(query);
            }
        });
    }

    private void dropFormerFallbacks() {
        thread.assertCurrent();
        List<Namespace> current = fallbackNames();
        fallbacks.forEach((name, copy) -> {
            if (!current.contains(name)) {
                copy.close();
                failures.update(name, Optional.empty());
            }
        });
        fallbacks.keySet().retainAll(current);
    }

    /** Returns the tags of a fallback that is being copied, or else those of the client's own namespace. */
    NamespaceTags tagsOf(Namespace namespace) {
        thread.assertCurrent();
        return fallbacks.getOrDefault(namespace, own).tags();
    }

    private List<Namespace> fallbackNames() {
        return fallbackList.last().flatMap(list -> list).orElse(List.of());
    }

    private Stream<NamespaceCopy> copies() {
        return Stream.concat(Stream.of(own), fallbacks.values().stream());
    }

    /**
     * Follows the candidates of a selector in the namespace and in its fallbacks, because any call may bring a value
     * that needs them.
     */
    public void prepare(Preparation preparation) {
        thread.assertCurrent();
        preparations.add(preparation);
        copies().forEach(copy -> copy.followCandidates(preparation.selector()));
        if (runtime.config().fallback()) {
            fallbackList.start();
        }
        prepareFallbacks();
    }

    public void endPreparation(Preparation preparation) {
        thread.assertCurrent();
        if (preparations.remove(preparation)) {
            copies().forEach(copy -> copy.releaseCandidates(preparation.selector()));
        }
    }

    private void prepareFallbacks() {
        if (!preparations.isEmpty()) {
            fallbackNames().forEach(name -> fallbacks.computeIfAbsent(name, this::startFallback));
            completePreparations();
        }
    }

    /** A fallback that the registry refuses is not worth a wait. */
    private void completePreparations() {
        boolean hasFallbacks = !runtime.config().fallback()
                || (fallbackList.last().isPresent() && fallbacks.keySet().containsAll(fallbackNames()));
        for (Preparation each : preparations) {
            if (!each.ready().isDone()
                    && hasFallbacks
                    && own.isReadyFor(each.selector())
                    && fallbacks.values().stream()
                            .allMatch(copy -> copy.isRefused() || copy.isReadyFor(each.selector()))) {
                each.ready().complete(null);
            }
        }
    }

    /** Stops following a query. */
    public void release(MatchQuery query) {
        thread.assertCurrent();
        failures.update(query, Optional.empty());
        own.release(query);
        releaseFallbacks(query, List.of());
    }

    public void close() {
        thread.assertCurrent();
        isClosed = true;
        stateChanged();
        ontologies.close();
        fallbackList.close();
        own.close();
        fallbacks.values().forEach(NamespaceCopy::close);
        delegations.values().forEach(delegation -> delegation.response().close());
    }
}
