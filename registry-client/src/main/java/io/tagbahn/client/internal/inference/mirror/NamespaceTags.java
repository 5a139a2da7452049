// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.matching.TagIndex;
import io.tagbahn.semantics.internal.reasoning.TagReasoner;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The tags of one namespace, indexed under the current ontologies or under the reasoner's conclusions. An index and a
 * copy both answer from it. Confined to its {@link #thread}, except where noted.
 */
public final class NamespaceTags implements CatalogMirror.Listener {

    /** Follows the changes, on the tags' thread. */
    public interface Listener {

        /**
         * Called before a change is applied. Returns the entries to remove now. The listener must
         * {@linkplain NamespaceTags#remove remove} the others later.
         */
        List<String> withhold(List<String> added, List<String> removed);

        /** Returns whether facts will probably be removed in a moment. */
        boolean expectsRemovals();

        /** Returns the hosts whose tags are changing. */
        List<InstanceId> movingHosts();

        /** Called after entries have been added to the index or removed from it. */
        void tagsChanged(TermClosure closure, List<String> added, List<String> removed);

        /** Called if the closure, a failure, or the staleness or completeness of the tags may have changed. */
        void statusChanged();
    }

    private final ClientContext client;
    private final OntologySource ontologies;
    private final OwnerThread thread;
    private final ReasonerPace pace;
    private final AnsweredQueries answered;
    private final CatalogMirror entries;
    private final ReasonerRuns runs;
    private final SelectorEvaluator selectors;
    private final CoalescingTask notifyTask;
    private final CompletableFuture<Void> loaded = new CompletableFuture<>();

    private volatile Optional<Listener> listener = Optional.empty();
    private volatile TagIndex index;
    private TagIndex indexOfGraph;
    private boolean isListed;

    /** Whether the index has a closure that may answer queries. */
    private volatile boolean hasClosure;

    /** During a run of the reasoner, the tags that have changed since it began, and whether each exists now. */
    private @Nullable Map<String, Boolean> changedDuringRun;

    public NamespaceTags(ClientContext client, OntologySource ontologies, OwnerThread thread) {
        this(
                client,
                ontologies,
                thread,
                new ReasonerPace(client.nanos().getAsLong()),
                new AnsweredQueries(AnsweredQueries.QUERIES_MAX));
    }

    private NamespaceTags(
            ClientContext client,
            OntologySource ontologies,
            OwnerThread thread,
            ReasonerPace pace,
            AnsweredQueries answered) {
        this.answered = answered;
        this.client = client.withoutFallback();
        this.ontologies = ontologies;
        this.thread = thread;
        this.pace = pace;
        // A recorded listing would make this client look as if it depended on every service.
        this.entries = new CatalogMirror(
                this.client.unrecorded().polling(), client.config().inference(), this);
        this.runs = new ReasonerRuns(client, thread, pace, this);
        this.selectors = new SelectorEvaluator(client, thread, runs, answered);
        this.notifyTask = new CoalescingTask(thread, client.timer(), () -> listener.ifPresent(Listener::statusChanged));
        this.index = TagIndex.empty(TermClosure.empty()).withNames(entries::contains);
        this.indexOfGraph = index;
    }

    /** Returns the tags of another namespace, which has its own facts and conclusions. Thread-safe. */
    public NamespaceTags inNamespace(Namespace namespace) {
        return new NamespaceTags(client.inNamespace(namespace), ontologies, thread, pace, answered);
    }

    /** Returns the view of the client that reads only this namespace. Thread-safe. */
    public ClientContext client() {
        return client;
    }

    /** Thread-safe. */
    public OwnerThread thread() {
        return thread;
    }

    /** Thread-safe. */
    public CatalogMirror entries() {
        return entries;
    }

    public ReasonerRuns runs() {
        return runs;
    }

    public SelectorEvaluator selectors() {
        return selectors;
    }

    /** Starts to follow the registry. Thread-safe. */
    public void follow(Listener follower) {
        listener = Optional.of(follower);
        entries.start();
    }

    /** Completes when the tags have arrived, and a reasoner that reads them has ended its first run. Thread-safe. */
    public CompletableFuture<Void> loaded() {
        return loaded;
    }

    /** Returns the number of tags. Thread-safe. */
    public int size() {
        return index.size();
    }

    /** Returns why the current ontologies or facts could not be used, if they could not. Thread-safe. */
    public Optional<InvalidArgument> reasoningFailure() {
        return ontologies.latest().failure().or(runs::failure);
    }

    /**
     * Returns the index, or empty until it is loaded. Thread-safe.
     *
     * @throws InvalidArgument if every run of the reasoner has failed
     */
    public Optional<TagIndex> index() {
        requireConclusions();
        return hasClosure ? Optional.of(index) : Optional.empty();
    }

    /** Returns the index with all tags that have arrived, even if it cannot answer queries. */
    public TagIndex latestIndex() {
        return index;
    }

    /** Returns the newest index that has the same facts as the reasoner's graph. */
    public TagIndex indexOfGraph() {
        return indexOfGraph;
    }

    private void noteIfConcluded() {
        if (runs.backlog().isEmpty() && runs.failure().isEmpty()) {
            indexOfGraph = index;
        }
    }

    /** Records in {@code lag} why the conclusions of a copy may be out of date. */
    public void noteLag(Lag lag) {
        runs.failure().ifPresent(lag::reasoningFailed);
        entries.behindSinceNanos().ifPresent(lag::lacksChange);
        runs.backlog().map(Backlog::sinceNanos).ifPresent(lag::lacksChange);
        runs.withheld().noteLag(lag);
    }

    /** Throws the reasoner's failure if every run over the tags has failed. Thread-safe. */
    public void requireConclusions() {
        Optional<InvalidArgument> failure = runs.failure();
        if (!hasClosure && failure.isPresent()) {
            throw failure.get();
        }
    }

    /** Applies the latest ontologies: at once, or by a run of the reasoner if that reads the tags. */
    public void applyOntologies() {
        thread.assertCurrent();
        OntologySource.Compiled compiled = ontologies.latest();
        if (compiled.reasoner().isPresent()) {
            if (isListed) {
                runs.use(compiled.reasoner().get());
            }
            return;
        }
        compiled.closure().ifPresent(closure -> {
            if (!index.closure().equals(closure)) {
                index = index.on(closure);
            }
            hasClosure = isListed;
        });
        if (isListed && (!ontologies.readsTags() || compiled.failure().isPresent())) {
            loaded.complete(null);
        }
    }

    /** Fetches and applies the ontologies, because a host's new tags may use a concept that was just uploaded. */
    public CompletableFuture<Void> refreshOntologies() {
        return ontologies.current().thenRunAsync(this::applyOntologies, thread);
    }

    /** Returns whether the index reflects the latest ontologies. Call {@link #applyOntologies} first. */
    public boolean usesLatestOntologies() {
        return reasoningFailure().isEmpty() && !ontologies.latest().isDelegated() && !runs.hasUnreadOntologies();
    }

    /** Returns whether the explanations of a query can have facts from the tags. Thread-safe. */
    public boolean explainsFacts(HostQuery query) {
        return query instanceof MatchQuery match && match.explain() && ontologies.readsTags();
    }

    /** Returns the union of two answers to a query. Thread-safe. */
    public SemanticAnswer merge(HostQuery query, SemanticAnswer fresh, SemanticAnswer other) {
        return ontologies.cacheKey(query).merge(fresh, other);
    }

    /** Returns whether a host has a fact that the reasoner has yet to read. */
    public boolean hasUnreadFacts(ListedInstance host) {
        thread.assertCurrent();
        return ontologies.readsTags()
                && Matches.parse(host.tags()).stream()
                        .anyMatch(tag -> TagReasoner.isFact(tag) && !runs.hasRead(tag.spelling()));
    }

    @Override
    public CompletionStage<Void> changed(List<String> added, List<String> removed) {
        return CompletableFuture.runAsync(
                () -> apply(
                        added, isListed && listener.isPresent() ? listener.get().withhold(added, removed) : removed),
                thread);
    }

    /** Removes entries that the listener has withheld. */
    public void remove(List<String> withheld) {
        if (!withheld.isEmpty()) {
            apply(List.of(), withheld);
        }
    }

    boolean expectsRemovals() {
        return listener.filter(Listener::expectsRemovals).isPresent();
    }

    List<InstanceId> movingHosts() {
        return listener.map(Listener::movingHosts).orElse(List.of());
    }

    private void apply(List<String> added, List<String> removed) {
        thread.assertCurrent();
        applyOntologies(); // first, so that the new tags are indexed only once
        List<String> tags = new ArrayList<>();
        List<String> facts = new ArrayList<>();
        for (String entry : added) {
            Matches.parse(entry).filter(tag -> !(tag instanceof ServiceName)).ifPresent(tag -> {
                tags.add(entry);
                if (ontologies.readsTags() && TagReasoner.isFact(tag)) {
                    facts.add(entry);
                }
            });
        }
        index = update(index, tags, removed);
        Map<String, Boolean> changes = changedDuringRun;
        if (changes != null) {
            removed.forEach(entry -> changes.put(entry, false));
            tags.forEach(entry -> changes.put(entry, true));
        }
        runs.change(facts, removed);
        noteIfConcluded();
        if (isListed) {
            listener.ifPresent(follower -> follower.tagsChanged(index.closure(), added, removed));
        } else {
            isListed = true;
            applyOntologies();
            statusChanged();
        }
    }

    private static TagIndex update(TagIndex index, List<String> added, List<String> removed) {
        TagIndex reduced = index.withSpellings(List.of(), removed);
        return reduced.withSpellings(
                added.stream().filter(tag -> !reduced.holds(tag)).toList(), List.of());
    }

    /** Starts to collect the changes during a run, and returns the index from which the run starts. */
    TagIndex runStarted() {
        thread.assertCurrent();
        changedDuringRun = new HashMap<>();
        return index;
    }

    /**
     * Replaces the index with the run's, and applies the changes that arrived during the run.
     *
     * @param concluded the index under the run's conclusions, or empty if the run has failed
     */
    void runEnded(Optional<TagIndex> concluded) {
        thread.assertCurrent();
        List<String> added = new ArrayList<>();
        List<String> removed = new ArrayList<>();
        Objects.requireNonNull(changedDuringRun).forEach((tag, exists) -> (exists ? added : removed).add(tag));
        changedDuringRun = null;
        if (concluded.isPresent()) {
            indexOfGraph = concluded.get();
            index = update(indexOfGraph, added, removed);
            noteIfConcluded();
            hasClosure = true;
        }
        loaded.complete(null);
        statusChanged();
    }

    /** Notifies the listener, if there is one, which leads to a call of {@link ReasonerRuns#use}. Thread-safe. */
    @Override
    public void statusChanged() {
        if (listener.isPresent()) {
            notifyTask.request();
        }
    }

    /** Thread-safe. */
    public void close() {
        entries.close();
        runs.close();
        selectors.close();
        notifyTask.end();
    }
}
