// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.index;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.internal.cache.DiscoveryCache;
import io.tagbahn.client.internal.inference.mirror.CatalogMirror;
import io.tagbahn.client.internal.inference.mirror.Fallbacks;
import io.tagbahn.client.internal.inference.mirror.Inferred;
import io.tagbahn.client.internal.inference.mirror.Lag;
import io.tagbahn.client.internal.inference.mirror.NamespaceTags;
import io.tagbahn.client.internal.inference.mirror.OntologySource;
import io.tagbahn.client.internal.inference.selectors.SavedRankings;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.QueryDeadline;
import io.tagbahn.client.internal.transport.RegistryNode;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.model.Criticality;
import io.tagbahn.model.ErrorCause;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.Namespace;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.closure.TermClosure;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Runs the lookups of a {@code SemanticIndex}, in the client's namespace and then in its fallbacks. Thread-safe. */
public final class RegistryIndex {

    private static final int VERSION_CHECKS_MAX = 3;

    private final ClientContext runtime;
    private final OntologySource ontologies;
    private final DiscoveryCache cache;
    private final NamespaceIndex own;
    private final LookupQueue queue;
    private final Map<Namespace, NamespaceIndex> fallbacks = new ConcurrentHashMap<>();

    public RegistryIndex(ClientContext runtime, OntologySource ontologies, NamespaceTags tags, DiscoveryCache cache) {
        this.runtime = runtime;
        this.ontologies = ontologies;
        this.cache = cache;
        this.own = new NamespaceIndex(tags);
        this.queue = new LookupQueue(tags.thread(), runtime.timer(), LookupQueue.PENDING_MAX);
    }

    /** Completes when the ontologies are compiled and a reasoner has ended its first run. Fails if that run does. */
    public CompletableFuture<?> load() {
        CompletableFuture<String> version = ontologies.current().thenApply(OntologySource.Compiled::requireVersion);
        return ontologies.readsTags()
                ? version.thenCompose(
                                known -> own.awaitIndex(own.tags().entries().refresh(), new Lag()))
                        .thenRun(own.tags()::requireConclusions)
                : version;
    }

    public CompletableFuture<SemanticAnswer> answer(HostQuery query) {
        return answer(query, new Lag());
    }

    public CompletableFuture<SemanticAnswer> answer(HostQuery query, Lag lag) {
        LookupQuery.Semantic key = ontologies.cacheKey(query);
        runtime.cached(key)
                .ifPresent(saved ->
                        cache.restore(List.of(new DiscoveryCache.CachedResult<>(key, saved.result(), saved.age()))));
        return cache.lookup(key, RegistryNode::status, () -> infer(query, lag).thenApply(Inferred::answer))
                .thenApply(answer -> {
                    runtime.save(key, answer, answer.freshness().age());
                    return lag.mark(SavedRankings.withValues(answer, query), Optional.empty(), runtime);
                });
    }

    /**
     * Explains an answer for some hosts of the client's namespace. That needs the reasoner's graph, even if the query
     * does not.
     */
    public CompletableFuture<List<String>> explain(
            HostQuery query, Set<InstanceId> selected, List<ListedInstance> hosts) {
        NamespaceTags tags = own.tags();
        SelectionExplanation explanation = new SelectionExplanation(tags, query, selected, hosts);
        Lag lag = new Lag();
        return CompletableFuture.runAsync(explanation::requestFacts, tags.thread())
                .thenComposeAsync(done -> tags.runs().awaitAll(), tags.thread())
                .thenCompose(done -> query instanceof SparqlSelector selector
                        ? infer(query, lag)
                                .thenComposeAsync(found -> explanation.judge(selector, found, lag), tags.thread())
                        : CompletableFuture.completedFuture(null))
                .thenApplyAsync(done -> explanation.lines(), tags.thread());
    }

    private CompletableFuture<Inferred> infer(HostQuery query, Lag lag) {
        QueryDeadline deadline =
                new QueryDeadline(runtime.nanos(), runtime.config().inference());
        OntologySource.Compiled last = ontologies.latest();
        CompletableFuture<OntologySource.Compiled> compiled = checkVersion(query, lag, VERSION_CHECKS_MAX);
        // The tags are read while the version is checked, unless the registry will probably run the query.
        CatalogMirror entries = own.tags().entries();
        Optional<CompletableFuture<Void>> tagsRead =
                last.isDelegated() ? Optional.empty() : Optional.of(entries.refresh());
        // A lookup takes its turn only after the check of the version, so that an outage fails all of them at once.
        CompletableFuture<Inferred> answer = compiled.thenCompose(known -> queue.run(query, deadline, () -> {
            if (known.isDelegated() && query instanceof MatchQuery match) {
                return askRegistry(match, deadline);
            }
            TermClosure closure = known.require();
            known.failure().ifPresent(lag::reasoningFailed);
            return own.answer(query, tagsRead.orElseGet(entries::refresh), deadline, lag)
                    .thenCompose(found -> orFallback(found, query, closure, deadline, lag))
                    .thenApply(found -> Fallbacks.checkUnambiguous(found, query, closure));
        }));
        return deadline.limit(
                answer.thenCompose(found -> runtime.calls().restarts().checked().thenApply(done -> found)),
                runtime.timer());
    }

    /**
     * Checks the version of the ontologies. A burst of lookups can delay the check beyond its short timeout. It is then
     * repeated, unless the lookup has a cached result to fall back on.
     */
    private CompletableFuture<OntologySource.Compiled> checkVersion(HostQuery query, Lag lag, int checksLeft) {
        return (ontologies.latest().resolves(query) ? ontologies.recent(lag) : ontologies.current())
                .exceptionallyCompose(error -> checksLeft > 1
                                && Failures.of(error).isDueTo(ErrorCause.TIMEOUT)
                                && cache.cached(ontologies.cacheKey(query)).isEmpty()
                        ? checkVersion(query, lag, checksLeft - 1)
                        : CompletableFuture.failedFuture(error));
    }

    private CompletableFuture<Inferred> orFallback(
            Inferred found, HostQuery query, TermClosure closure, QueryDeadline deadline, Lag lag) {
        if (!Fallbacks.continues(found) || !runtime.config().fallback()) {
            return CompletableFuture.completedFuture(found);
        }
        if (ontologies.infersLikeTheRegistry() && query instanceof MatchQuery match) {
            return askRegistry(match, deadline); // one call, and it needs no permission in the fallbacks
        }
        Supplier<CompletableFuture<Inferred>> delegated = () -> query instanceof MatchQuery match
                ? askRegistry(Fallbacks.forRegistry(match, closure), deadline)
                        .thenApplyAsync(other -> Fallbacks.rematch(found, other, match, closure), runtime.inference())
                : CompletableFuture.completedFuture(Fallbacks.unsearched(found));
        return Fallbacks.fetch(runtime)
                .thenCompose(list -> list.isEmpty()
                        ? delegated.get()
                        : searchFallbacks(found, list.get(), query, deadline, lag)
                                .exceptionallyCompose(error -> Failures.isNotAllowed(Failures.of(error))
                                        ? delegated.get()
                                        : CompletableFuture.failedFuture(error)));
    }

    private CompletableFuture<Inferred> searchFallbacks(
            Inferred empty, List<Namespace> list, HostQuery query, QueryDeadline deadline, Lag lag) {
        fallbacks.keySet().retainAll(list);
        CompletableFuture<Inferred> answer = CompletableFuture.completedFuture(empty);
        for (Namespace namespace : list) {
            answer = answer.thenCompose(before -> Fallbacks.continues(before)
                    ? searchFallback(namespace, query, deadline, lag).thenApply(next -> Fallbacks.combine(before, next))
                    : CompletableFuture.completedFuture(before));
        }
        return answer;
    }

    private CompletableFuture<Inferred> searchFallback(
            Namespace namespace, HostQuery query, QueryDeadline deadline, Lag lag) {
        NamespaceIndex index = fallbacks.computeIfAbsent(
                namespace, name -> new NamespaceIndex(own.tags().inNamespace(name)));
        return index.answer(query, index.tags().entries().refresh(), deadline, lag);
    }

    private CompletableFuture<Inferred> askRegistry(MatchQuery query, QueryDeadline deadline) {
        return runtime.calls()
                .call(deadline.ofCall(), Criticality.NORMAL, new LookupQuery.Semantic(query, Optional.empty())::send)
                .thenApply(Inferred::new);
    }
}
