// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.client.internal.cache.DiscoveryCache;
import io.tagbahn.client.internal.inference.Fallbacks;
import io.tagbahn.client.internal.inference.OntologyMirror;
import io.tagbahn.client.internal.inference.OntologySource;
import io.tagbahn.client.internal.inference.QueryReports;
import io.tagbahn.client.internal.inference.TagListing;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.QueryDeadline;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.model.Criticality;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.Jena;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.Reasoning;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Semantic discovery with inference in the client: lists all tags, selects those that match a query, and fetches their
 * hosts with one {@code tagDiscover}. This is the flow of the thesis, chapter 5.
 *
 * <pre>{@code
 * SemanticIndex index = SemanticIndex.over(registry);                // the built-in closure
 * SemanticIndex owl = SemanticIndex.over(registry, Reasoning.owl()); // plus Jena's OWL reasoner
 * owl.discover("https://shop.example/ns#payment").matches();
 * }</pre>
 *
 * <p>Like {@link RegistryClient#semanticDiscover}, it uses the namespace's fallback list, and serves a query's last good
 * result, marked stale, while the registry is unavailable. The index has a cache of its own for that.
 *
 * <p>The registry's record of callers lists the queries. For that, each query in use is sent to the registry once a minute, in the background.
 *
 * <p>If the registry's ontologies need more than a quarter of the heap, the registry runs the queries instead. A reasoner may
 * use half of the heap, and fails beyond that.
 *
 * <p>Compiling ontologies needs Jena on the class path. Tags are fetched for each query, or reused for up to {@code
 * inference.tagsMaxAge}, and only changed tags are indexed again. Matching runs on the thread {@code
 * tagbahn-client-inference}. Thread-safe.
 */
public final class SemanticIndex {

    /** In effect no limit, because each call has a deadline and the reasoner has its own limits. */
    private static final Duration LOADING_MAX = Duration.ofDays(365);

    private final ClientRuntime client;
    private final ClientContext runtime;
    private final OntologySource ontologies;
    private final DiscoveryCache cache;
    private final QueryReports reports;
    private final TagListing own;
    private final Map<Namespace, TagListing> fallbacks = new ConcurrentHashMap<>();

    SemanticIndex(ClientRuntime client, OntologySource ontologies, DiscoveryCache cache) {
        this.client = client;
        this.reports = new QueryReports(client, ontologies);
        this.runtime = reports.reader();
        this.ontologies = ontologies;
        this.cache = cache;
        this.own = new TagListing(runtime);
    }

    /** Creates an index over the given ontologies. Compiling them takes from milliseconds to a second. */
    public static SemanticIndex over(RegistryClient client, Ontology... ontologies) {
        return over(client, List.of(ontologies));
    }

    /**
     * Creates an index over the given ontologies.
     *
     * @throws IllegalArgumentException if two of them have the same IRI
     */
    public static SemanticIndex over(RegistryClient client, Collection<Ontology> ontologies) {
        return over(client, Closure.of(ontologies));
    }

    /** Creates an index over ontologies that are already compiled. */
    public static SemanticIndex over(RegistryClient client, Closure closure) {
        return new SemanticIndex(
                client.runtime(),
                new OntologySource.Fixed(closure),
                client.runtime().newCache());
    }

    /**
     * Creates an index that follows the registry's ontologies. Each query checks whether they have changed.
     *
     * @throws IllegalStateException if Jena is not on the class path
     * @throws RegistryException if the ontologies cannot be fetched
     */
    public static SemanticIndex over(RegistryClient client) {
        return following(client, Optional.empty());
    }

    /**
     * Creates an index that infers with a Jena reasoner or model. Blocks until reasoning has finished.
     *
     * <p>A model replaces the registry's ontologies. A reasoner runs over them, and runs again when a query finds that they
     * have changed. If a later run fails, results come from the last version that worked, and are degraded.
     *
     * @throws InvalidArgument if reasoning exceeds a limit or a rule fails
     * @throws RegistryException if the ontologies cannot be fetched
     */
    public static SemanticIndex over(RegistryClient client, Reasoning reasoning) {
        return reasoning.hasModel() ? over(client, List.of(), reasoning) : following(client, Optional.of(reasoning));
    }

    /**
     * Creates an index that runs a Jena reasoner over the given ontologies. Blocks until reasoning has finished.
     *
     * @throws InvalidArgument if reasoning exceeds a limit or a rule fails
     */
    public static SemanticIndex over(RegistryClient client, Collection<Ontology> ontologies, Reasoning reasoning) {
        return over(client, reasoning.compile(ontologies));
    }

    private static SemanticIndex following(RegistryClient client, Optional<Reasoning> reasoning) {
        Jena.require();
        OntologyMirror mirror = new OntologyMirror(client.runtime(), reasoning);
        try {
            Failures.await(client.runtime().whileOpen(mirror::current), LOADING_MAX)
                    .requireVersion();
        } catch (RegistryException e) {
            mirror.close();
            throw e;
        }
        return new SemanticIndex(client.runtime(), mirror, client.runtime().newCache());
    }

    /**
     * Finds the instances whose tags match a pattern or specialise it, with explanations.
     *
     * @param pattern a concept by IRI, {@code prefix:name} or short name, or a statement whose terms may be {@code *}
     * @throws InvalidArgument if the pattern is malformed
     */
    public SemanticAnswer discover(String pattern) {
        return discover(MatchQuery.parse(pattern).explained());
    }

    /**
     * Finds the live instances whose tags match a query. If nothing matches, the result is empty.
     *
     * @throws RegistryException if the registry call fails and the query has no cached result
     */
    public SemanticAnswer discover(MatchQuery query) {
        return client.awaitQuery(reports.asked(query, answer(query)));
    }

    /** The asynchronous form of {@link #discover(MatchQuery)}. */
    public CompletionStage<SemanticAnswer> discoverAsync(MatchQuery query) {
        return client.callbacks().on(reports.asked(query, answer(query)));
    }

    /** Identifies the set of ontologies that the last query used. */
    public String ontologyVersion() {
        return ontologies.latest().requireVersion();
    }

    CompletableFuture<SemanticAnswer> answer(MatchQuery query) {
        return client.whileOpen(() -> infer(query));
    }

    private CompletableFuture<SemanticAnswer> infer(MatchQuery query) {
        QueryDeadline deadline =
                new QueryDeadline(runtime.nanos(), runtime.config().inference());
        CompletableFuture<OntologySource.Compiled> compiled = ontologies.current();
        Supplier<CompletableFuture<SemanticAnswer>> matching =
                () -> own.answer(query, compiled.thenApply(OntologySource.Compiled::require), deadline);
        // The tags are listed while the version is checked, unless the registry will probably run the query.
        Optional<CompletableFuture<SemanticAnswer>> started =
                ontologies.latest().isDelegated() ? Optional.empty() : Optional.of(matching.get());
        CompletableFuture<SemanticAnswer> answer = compiled.thenCompose(known -> known.isDelegated()
                ? fromRegistry(query, deadline)
                : started.orElseGet(matching)
                        .thenCompose(found -> orFallback(found, query, known.require(), deadline))
                        .thenApply(last -> known.flagIfOutdated(Fallbacks.last(last, query, known.require()))));
        return cache.resolve(
                new LookupQuery.Semantic(query, Optional.empty()), deadline.limit(answer, runtime.timer()));
    }

    private CompletableFuture<SemanticAnswer> orFallback(
            SemanticAnswer found, MatchQuery query, Closure closure, QueryDeadline deadline) {
        if (!Fallbacks.continues(found) || !runtime.config().fallback()) {
            return CompletableFuture.completedFuture(found);
        }
        if (ontologies.infersLikeTheRegistry()) {
            return fromRegistry(query, deadline); // one call, and it needs no permission in the fallbacks
        }
        Supplier<CompletableFuture<SemanticAnswer>> delegated = () -> fromRegistry(
                        Fallbacks.forRegistry(query, closure), deadline)
                .thenApplyAsync(other -> Fallbacks.rematched(found, other, query, closure), runtime.inference());
        return Fallbacks.fetch(runtime)
                .thenCompose(list -> list.isEmpty()
                        ? delegated.get()
                        : inFallbacks(found, list.get(), query, closure, deadline)
                                .exceptionallyCompose(error -> Failures.isNotAllowed(Failures.of(error))
                                        ? delegated.get()
                                        : CompletableFuture.failedFuture(error)));
    }

    private CompletableFuture<SemanticAnswer> inFallbacks(
            SemanticAnswer empty, List<Namespace> list, MatchQuery query, Closure closure, QueryDeadline deadline) {
        fallbacks.keySet().retainAll(list);
        CompletableFuture<SemanticAnswer> answer = CompletableFuture.completedFuture(empty);
        for (Namespace namespace : list) {
            answer = answer.thenCompose(before -> Fallbacks.continues(before)
                    ? fallbacks
                            .computeIfAbsent(namespace, name -> new TagListing(runtime.inNamespace(name)))
                            .answer(query, CompletableFuture.completedFuture(closure), deadline)
                            .thenApply(next -> Fallbacks.after(before, next))
                    : CompletableFuture.completedFuture(before));
        }
        return answer;
    }

    private CompletableFuture<SemanticAnswer> fromRegistry(MatchQuery query, QueryDeadline deadline) {
        return runtime.calls()
                .call(deadline.ofCall(), Criticality.NORMAL, new LookupQuery.Semantic(query, Optional.empty())::send);
    }
}
