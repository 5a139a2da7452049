// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.TagIndex;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The part of a {@link SemanticCopy} for one namespace: its tags, and the instances of those that a query matches. Confined
 * to the copy's thread, except where noted.
 */
final class NamespaceCopy implements NamespaceTags.Listener {

    /** The pause between two reads of the records of departed hosts that are still in an answer. */
    private static final Duration RECHECK = Duration.ofMillis(100);

    static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /** How long the graph outlives the last selector, so that replacing a selector needs no run of the reasoner. */
    static final Duration GRAPH_LINGER = Duration.ofMinutes(1);

    private final NamespaceTags tags;
    private final Consumer<HostQuery> listener;
    private final Runnable statusListener;
    private final AtomicLong graphChanges;
    private final HostWatches watches;
    private final CoalescingTask departureCheck;
    private final CoalescingTask graphRelease;
    private final Map<HostQuery, Selection> selections = new HashMap<>();

    /** Whether records are being read, or the pause after that is running. */
    private volatile boolean isChecking;

    private Optional<Long> graphRun = Optional.empty();

    /**
     * @param listener called with each query whose result may have changed
     * @param statusListener called if the failure of the catalog may have changed
     * @param graphChanges counts the runs of the reasoner that replace a graph
     */
    NamespaceCopy(NamespaceTags tags, Consumer<HostQuery> listener, Runnable statusListener, AtomicLong graphChanges) {
        this.graphChanges = graphChanges;
        this.tags = tags;
        this.listener = listener;
        this.statusListener = statusListener;
        this.watches = new HostWatches(tags.client(), tags.thread());
        this.departureCheck = new CoalescingTask(tags.thread(), tags.client().timer(), this::checkDepartures);
        this.graphRelease = new CoalescingTask(tags.thread(), tags.client().timer(), this::releaseGraph);
    }

    /** Thread-safe. */
    NamespaceCopy start() {
        tags.follow(this);
        return this;
    }

    /** Thread-safe. */
    NamespaceTags tags() {
        return tags;
    }

    /** Returns whether the token may not list the namespace's tags. Thread-safe. */
    boolean isNotAllowed() {
        return tags.entries().failure().filter(Failures::isNotAllowed).isPresent();
    }

    /**
     * Returns the result of a query, or empty if data is still on its way. The listener hears of every change to it until
     * the query is {@linkplain #release released}.
     *
     * @throws RegistryException if the data cannot be kept current
     */
    Optional<SemanticAnswer> answer(HostQuery query, Lag lag) {
        tags.thread().assertCurrent();
        Selection selection = selectionOf(query);
        Optional<RegistryException> failure = tags.entries().failure();
        if (failure.isPresent()) {
            throw failure.get();
        }
        tags.applyOntologies();
        tags.runs().failure().ifPresent(lag::reasoningFailed);
        tags.entries().behindSinceNanos().ifPresent(lag::lacksChange);
        tags.runs().backlog().map(Backlog::sinceNanos).ifPresent(lag::lacksChange);
        Optional<SemanticAnswer> answer = tags.index()
                .flatMap(index -> selection.answer(index, tags.entries().degradedReason(), lag));
        if (!selection.departed().isEmpty()) {
            departureCheck.request();
        }
        return answer;
    }

    private Selection selectionOf(HostQuery query) {
        return selections.computeIfAbsent(
                query, first -> new Selection(query, tags, watches, () -> listener.accept(query)));
    }

    /** See {@link Selection#answerFromMemory}. The tags must have been loaded. */
    Optional<SemanticAnswer> answerFromMemory(SparqlSelector selector) {
        tags.thread().assertCurrent();
        return selectionOf(selector).answerFromMemory(tags.index().orElseThrow());
    }

    /** Stops following a query. */
    void release(HostQuery query) {
        tags.thread().assertCurrent();
        Selection selection = selections.remove(query);
        if (selection != null) {
            selection.close();
            if (query instanceof SparqlSelector && !hasSelectors()) {
                tags.client().polling().after(GRAPH_LINGER, graphRelease::request);
            }
        }
    }

    private boolean hasSelectors() {
        return selections.keySet().stream().anyMatch(SparqlSelector.class::isInstance);
    }

    private void releaseGraph() {
        if (!hasSelectors() && !tags.selectors().release()) {
            tags.client().polling().after(GRAPH_LINGER, graphRelease::request);
        }
    }

    @Override
    public void providersChanged(SparqlSelector selector) {
        listener.accept(selector);
    }

    @Override
    public void tagsChanged(Closure closure, List<String> added, List<String> removed) {
        tags.thread().assertCurrent();
        if (!selections.isEmpty() && !(added.isEmpty() && removed.isEmpty())) {
            TagIndex index = TagIndex.of(closure, Matches.parse(added));
            selections.values().forEach(selection -> selection.tagsChanged(index, removed));
        }
    }

    @Override
    public void statusChanged() {
        tags.thread().assertCurrent();
        Optional<Long> run = tags.runs().graph().map(ReasonerRuns.Graph::run);
        if (run.isPresent() && !run.equals(graphRun)) {
            graphChanges.addAndGet(graphRun.isPresent() ? 1 : 0);
            graphRun = run;
        }
        statusListener.run();
        selections.keySet().forEach(listener);
    }

    /** Reads the records of the departed hosts of all queries together. */
    private void checkDepartures() {
        tags.thread().assertCurrent();
        if (isChecking) {
            return;
        }
        Set<InstanceId> ids = new HashSet<>();
        selections.values().forEach(selection -> ids.addAll(selection.departed()));
        if (ids.isEmpty()) {
            return;
        }
        isChecking = true;
        long askedNanos = tags.client().nanos().getAsLong();
        CompletionStage<HostRecords> read = HostRecords.read(tags.client(), ids);
        read.whenCompleteAsync(
                        (records, error) ->
                                settle(askedNanos, error == null ? records : new HostRecords(List.of(), ids)),
                        tags.thread())
                .whenComplete((records, error) -> tags.client()
                        .polling()
                        .afterAbout(error == null ? RECHECK : RETRY_DELAY, () -> {
                            isChecking = false;
                            departureCheck.request();
                        }));
    }

    private void settle(long askedNanos, HostRecords records) {
        tags.thread().assertCurrent();
        Set<InstanceId> undecided = records.undecided(tags);
        Closure closure = tags.index().orElseThrow().closure();
        for (Selection selection : selections.values()) {
            if (!selection.departed().isEmpty()) {
                selection.settle(askedNanos, records, undecided, closure);
            }
        }
    }

    void close() {
        tags.thread().assertCurrent();
        departureCheck.end();
        graphRelease.end();
        tags.close();
        watches.close();
    }
}
