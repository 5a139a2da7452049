// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.annotation.Internal;
import io.tagbahn.client.internal.inference.index.RegistryIndex;
import io.tagbahn.client.internal.inference.mirror.Lag;
import io.tagbahn.client.internal.inference.mirror.NamespaceTags;
import io.tagbahn.client.internal.inference.mirror.OntologyMirror;
import io.tagbahn.client.internal.inference.mirror.OntologySource;
import io.tagbahn.client.internal.inference.mirror.OwnerThread;
import io.tagbahn.client.internal.inference.reports.QueryReports;
import io.tagbahn.client.internal.inference.reports.QueryReports.Selected;
import io.tagbahn.client.internal.runtime.ClientRuntime;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.SharedLookups;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.limits.Jena;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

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
 * With a reasoner, each change of its selection is sent too.
 *
 * <p>If the registry's ontologies need more than a quarter of the heap, the registry runs the queries instead. A reasoner may
 * use half of the heap, and fails beyond that.
 *
 * <p>Compiling ontologies needs Jena on the class path. The tags are listed once, and each later query reads only their changes. A query thus sees
 * every registration that was acknowledged before it, unless you set {@code inference.tagsMaxAge}. If changed ontologies or facts take more than
 * half a second to process, results come from the last conclusions and are marked stale. Matching runs on the thread {@code
 * tagbahn-client-inference}. In a burst, equal queries share their work, and the others wait for their turn within {@code inference.timeout}.
 * Thread-safe; keep one index for all queries.
 */
public final class SemanticIndex {

    /** In effect no limit, because each call has a deadline and the reasoner has its own limits. */
    static final Duration LOADING_MAX = Duration.ofDays(365);

    private final ClientRuntime client;
    private final OntologySource ontologies;
    private final QueryReports reports;
    private final RegistryIndex lookups;
    private final SharedLookups shared;

    private SemanticIndex(ClientRuntime client, OntologySource ontologies) {
        this.client = client;
        this.ontologies = ontologies;
        this.reports = new QueryReports(client, ontologies);
        NamespaceTags tags = new NamespaceTags(reports.reader(), ontologies, new OwnerThread(client.inference()));
        this.lookups = new RegistryIndex(reports.reader(), ontologies, tags, client.newCache());
        this.shared = new SharedLookups(client.polling().timing());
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
        return new SemanticIndex(client.runtime(), new OntologySource.Fixed(closure.compiled()));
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
     * have changed, or that the facts in {@linkplain Reasoning#withTags the tags} have.
     * If a later run fails, results come from the last version that worked, and are degraded.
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
        return load(client, new OntologySource.Fixed(ontologies, reasoning));
    }

    private static SemanticIndex following(RegistryClient client, Optional<Reasoning> reasoning) {
        Jena.require();
        return load(client, new OntologyMirror(client.runtime(), reasoning));
    }

    private static SemanticIndex load(RegistryClient client, OntologySource ontologies) {
        SemanticIndex index = new SemanticIndex(client.runtime(), ontologies);
        try {
            Failures.await(
                    client.runtime().whileOpen(() -> index.lookups.load().thenApply(done -> index)), LOADING_MAX);
        } catch (RegistryException e) {
            ontologies.close();
            throw e;
        }
        return index;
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
        return client.awaitQuery(answer(query));
    }

    /** The asynchronous form of {@link #discover(MatchQuery)}. */
    public CompletionStage<SemanticAnswer> discoverAsync(MatchQuery query) {
        return client.callbacks().on(answer(query));
    }

    /**
     * Finds the live instances of the providers that a SPARQL query selects, in the query's order. The query runs again only
     * after the facts or the conclusions have changed. The first selector makes the reasoner keep its graph in memory.
     *
     * @throws InvalidArgument if the reasoner does not {@linkplain Reasoning#withTags read the tags}, a variable lacks a value, or
     *     the query exceeds the reasoner's limits and has no earlier result
     * @throws RegistryException as {@link #discover(MatchQuery)} does
     */
    public SemanticAnswer select(SparqlSelector selector) {
        return client.awaitQuery(answer(ontologies.requireRunnable(selector)));
    }

    /** The asynchronous form of {@link #select}. It throws at once if the selector cannot run. */
    public CompletionStage<SemanticAnswer> selectAsync(SparqlSelector selector) {
        return client.callbacks().on(answer(ontologies.requireRunnable(selector)));
    }

    /**
     * Says for each host why it is among those that a query has just selected, or is not, and what the reasoner knows about it.
     *
     * @hidden
     */
    @Internal
    public List<String> explain(HostQuery query, Set<InstanceId> selected, List<ListedInstance> hosts) {
        return Failures.await(client.whileOpen(() -> lookups.explain(query, selected, hosts)), LOADING_MAX);
    }

    /** Identifies the set of ontologies that the last query used. */
    public String ontologyVersion() {
        return ontologies.latest().requireVersion();
    }

    private CompletableFuture<SemanticAnswer> answer(HostQuery query) {
        return shared.lookup(query, () -> answerAndReport(query));
    }

    private CompletableFuture<SemanticAnswer> answerAndReport(HostQuery query) {
        reports.used(query, Optional::empty);
        Lag lag = new Lag();
        return client.whileOpen(() -> lookups.answer(query, lag)).whenComplete((answer, error) -> {
            Optional<Selected> selected =
                    error == null ? Optional.of(new Selected(answer.matches(), lag)) : Selected.after(error);
            if (selected.isPresent()) {
                reports.answered(query, () -> selected);
            }
        });
    }
}
