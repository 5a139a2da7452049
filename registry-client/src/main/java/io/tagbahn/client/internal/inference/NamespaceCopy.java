// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.TagIndex;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;

/**
 * The part of a {@link SemanticCopy} for one namespace: its tags, and the instances of those that a query matches. Confined
 * to the copy's thread, except where noted.
 */
final class NamespaceCopy implements CatalogMirror.Listener {

    private final ExecutorService thread;
    private final Consumer<MatchQuery> listener;
    private final CatalogMirror entries;
    private final HostWatches hosts;
    private final CoalescingTask notifyingAll;
    private final CompletableFuture<Void> loaded = new CompletableFuture<>();

    /** The queries that depend on this namespace. A query has no matches until the tags are loaded. */
    private final Map<MatchQuery, Optional<Matches>> queries = new HashMap<>();
    /** The queries whose matches must be inferred again. */
    private final Set<MatchQuery> outdated = new HashSet<>();

    private volatile TagIndex index;

    /** @param listener called with each query whose result may have changed */
    NamespaceCopy(ClientContext runtime, ExecutorService thread, Consumer<MatchQuery> listener) {
        this.thread = thread;
        this.listener = listener;
        this.entries = new CatalogMirror(
                runtime.unrecorded().polling(), runtime.config().inference().entriesMax(), this);
        this.hosts = new HostWatches(runtime.withoutFallback(), thread, listener);
        this.notifyingAll = new CoalescingTask(thread, runtime.timer(), this::notifyQueries);
        this.index = TagIndex.empty(Closure.empty()).withNames(entries::contains);
    }

    NamespaceCopy start() {
        entries.start();
        return this;
    }

    /** Completes when the tags have arrived. Thread-safe. */
    CompletableFuture<Void> loaded() {
        return loaded;
    }

    /** Returns the number of tags. Thread-safe. */
    int size() {
        return index.size();
    }

    /** Returns whether the token may not read the namespace's catalog. */
    boolean isNotAllowed() {
        return entries.failure().filter(Failures::isNotAllowed).isPresent();
    }

    /**
     * Returns the result of a query, or empty if data is still on its way. The listener hears of every change to it until
     * the query is {@linkplain #release released}.
     *
     * @throws RegistryException if the data cannot be kept current
     */
    Optional<SemanticAnswer> answer(MatchQuery query, Closure closure) {
        Optional<Matches> known = queries.computeIfAbsent(query, first -> Optional.empty());
        Optional<RegistryException> failure = entries.failure();
        if (failure.isPresent()) {
            throw failure.get();
        }
        if (!loaded.isDone()) {
            return Optional.empty();
        }
        if (!index.closure().equals(closure)) {
            index = index.on(closure);
            outdated.addAll(queries.keySet());
        }
        Matches matches = known.isPresent() && !outdated.contains(query)
                ? known.get()
                : match(query, known.map(Matches::tagsMax).orElse(query.limit()));
        while (true) {
            Matches examined = matches;
            Optional<SemanticAnswer> answer =
                    hosts.of(examined.tags()).map(peers -> examined.answer(peers, DegradedReason.NONE));
            OptionalInt more = answer.map(examined::widened).orElse(OptionalInt.empty());
            if (more.isEmpty()) {
                return answer;
            }
            matches = match(query, more.getAsInt());
        }
    }

    private Matches match(MatchQuery query, int tagsMax) {
        Matches matches = Matches.of(index, query, tagsMax);
        hosts.replace(query, watchedTags(query), matches.tags());
        queries.put(query, Optional.of(matches));
        outdated.remove(query);
        return matches;
    }

    private List<String> watchedTags(MatchQuery query) {
        return queries.getOrDefault(query, Optional.empty()).map(Matches::tags).orElse(List.of());
    }

    /** Stops following a query. */
    void release(MatchQuery query) {
        if (queries.containsKey(query)) {
            hosts.replace(query, watchedTags(query), List.of());
            queries.remove(query);
            outdated.remove(query);
        }
    }

    @Override
    public CompletionStage<Void> changed(List<String> added, List<String> removed) {
        return CompletableFuture.runAsync(() -> apply(added, removed), thread);
    }

    @Override
    public void failureChanged() {
        notifyingAll.request();
    }

    private void apply(List<String> added, List<String> removed) {
        List<Tag> addedTags = Matches.parse(added);
        List<Tag> removedTags = Matches.parse(removed);
        index = index.with(addedTags, removedTags);
        if (loaded.complete(null)) {
            notifyQueries();
            return;
        }
        List<Tag> changed = new ArrayList<>(addedTags);
        changed.addAll(removedTags);
        TagIndex difference = TagIndex.of(index.closure(), changed);
        queries.forEach((query, matches) -> {
            // The diagnostics of a query without matches name the tags that other modes would match.
            if (matches.isEmpty() || matches.get().result().matches().isEmpty() || difference.hasMatch(query)) {
                outdated.add(query);
                listener.accept(query);
            }
        });
    }

    private void notifyQueries() {
        queries.keySet().forEach(listener);
    }

    void close() {
        entries.close();
        hosts.close();
        notifyingAll.end();
    }
}
