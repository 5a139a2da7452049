// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.annotation.Internal;
import io.tagbahn.client.internal.inference.mirror.OntologyMirror;
import io.tagbahn.client.internal.inference.mirror.OntologySource;
import io.tagbahn.client.internal.runtime.ClientRuntime;
import io.tagbahn.client.internal.runtime.CopyEngine;
import io.tagbahn.client.internal.runtime.CopyRuntime;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Unreachable;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.limits.Jena;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Selects hosts with Apache Jena from a local copy of the registry's tags. It follows their changes, runs queries in memory,
 * and watches the hosts of every query that it has answered. A repeated query waits for no remote call.
 *
 * <p>A {@link io.tagbahn.client.calls.Caller} creates a copy with RDFS by itself. Create your own for another {@link Reasoning}, such as
 * OWL or rules, or to get the hosts without calling them.
 *
 * <pre>{@code
 * try (SemanticCopy payments = SemanticCopy.of(registry)) {
 *     payments.discover("https://shop.example/ns#payment").matches(); // fetches the hosts
 *     payments.discover("https://shop.example/ns#payment").matches(); // from memory
 * }
 * }</pre>
 *
 * <p>Like {@link RegistryClient#semanticDiscover}, it uses the namespace's fallback list, and serves a query's last good
 * result, marked stale, while the registry is unavailable.
 *
 * <p>The registry's record of callers lists the queries. For that, each query in use is sent to the registry once a minute, in the background.
 * With a reasoner, each change of its selection is sent too.
 *
 * <p>If the registry's ontologies need more than a quarter of the heap, the registry runs the queries instead. A reasoner may
 * use half of the heap, and fails beyond that.
 *
 * <p>Results lag the registry by the time that a change takes to arrive. They are marked stale while they have lacked a known
 * change of the tags for more than half a second. Matching runs on the thread {@code
 * tagbahn-client-copy}. Thread-safe; one copy per process is enough. It ends when its client is closed.
 */
public final class SemanticCopy implements AutoCloseable {

    private final CopyRuntime copy;

    private SemanticCopy(ClientRuntime runtime, OntologySource ontologies) {
        this.copy = new CopyRuntime(runtime, ontologies);
    }

    /**
     * Creates a copy that follows the registry's ontologies. It loads in the background; the first queries wait for it.
     *
     * @throws IllegalStateException if Jena is not on the class path
     */
    public static SemanticCopy of(RegistryClient client) {
        Jena.require();
        return new SemanticCopy(client.runtime(), new OntologyMirror(client.runtime(), Optional.empty()));
    }

    /** Creates a copy that uses the given ontologies instead of the registry's. */
    public static SemanticCopy of(RegistryClient client, Collection<Ontology> ontologies) {
        return new SemanticCopy(client.runtime(), new OntologySource.Fixed(TermClosure.of(ontologies)));
    }

    /**
     * Creates a copy that infers with a Jena reasoner or model.
     *
     * <p>A reasoner runs in the background, once per version of the registry's ontologies. Queries use the previous version
     * until it finishes; see {@link #reasoningFailure} for what happens if it fails. A model replaces the registry's
     * ontologies, and is compiled before this method returns.
     *
     * <p>A reasoner that {@linkplain Reasoning#withTags reads the tags} always runs in the background, and also runs when the facts change.
     *
     * @throws InvalidArgument if reasoning over a model exceeds a limit or a rule fails
     */
    public static SemanticCopy of(RegistryClient client, Reasoning reasoning) {
        return reasoning.hasModel()
                ? of(client, List.of(), reasoning)
                : new SemanticCopy(client.runtime(), new OntologyMirror(client.runtime(), Optional.of(reasoning)));
    }

    /**
     * Creates a copy that runs a Jena reasoner over the given ontologies. Blocks until reasoning has finished, unless the reasoner
     * {@linkplain Reasoning#withTags reads the tags}.
     *
     * @throws InvalidArgument if reasoning exceeds a limit or a rule fails
     */
    public static SemanticCopy of(RegistryClient client, Collection<Ontology> ontologies, Reasoning reasoning) {
        return new SemanticCopy(client.runtime(), new OntologySource.Fixed(ontologies, reasoning));
    }

    // ------------------------------------------------------------ queries

    /**
     * Finds the instances whose tags match a pattern or specialise it, with explanations.
     *
     * @param pattern a concept by IRI, {@code prefix:name} or short name, or a statement whose terms may be {@code *}
     */
    public SemanticAnswer discover(String pattern) {
        return discover(MatchQuery.parse(pattern).explained());
    }

    /**
     * Finds the live instances whose tags match a query.
     *
     * @throws RegistryException if the result is not in memory and the registry call fails
     * @throws InvalidArgument if the reasoner has failed on every ontology version so far
     */
    public SemanticAnswer discover(MatchQuery query) {
        return copy.discover(query);
    }

    /** The asynchronous form of {@link #discover(MatchQuery)}. */
    public CompletionStage<SemanticAnswer> discoverAsync(MatchQuery query) {
        return copy.discoverAsync(query);
    }

    /**
     * Finds the live instances of the providers that a SPARQL query selects, in the query's order. For recent values,
     * the query runs again only after the facts or the conclusions have changed. The first selector makes the reasoner
     * keep its graph in memory.
     *
     * @throws InvalidArgument if the reasoner does not {@linkplain Reasoning#withTags read the tags}, a variable lacks a value, or
     *     the query exceeds the reasoner's limits and has no earlier result
     * @throws RegistryException as {@link #discover(MatchQuery)} does
     */
    public SemanticAnswer select(SparqlSelector selector) {
        return copy.select(selector);
    }

    /** The asynchronous form of {@link #select}. It throws at once if the selector cannot run. */
    public CompletionStage<SemanticAnswer> selectAsync(SparqlSelector selector) {
        return copy.selectAsync(selector);
    }

    /**
     * The reason why the reasoner failed on the registry's current ontologies or facts, if it did.
     *
     * <p>Until a later run succeeds, results come from the last version that worked, are {@linkplain
     * SemanticAnswer#degraded degraded}, and carry this reason as a diagnostic. If no version has worked, queries throw it.
     */
    public Optional<InvalidArgument> reasoningFailure() {
        return copy.reasoningFailure();
    }

    /**
     * Waits until the tags and ontologies are loaded.
     *
     * @return false if the wait timed out
     * @throws RegistryException if the registry refuses the copy, for example because of its token, or if the tags exceed the
     *     heap or {@code inference.entriesMax}. The copy keeps trying, so a later wait can succeed
     * @throws Unreachable if the copy or its client is closed
     * @throws InvalidArgument if the reasoner has failed on every ontology version so far
     */
    public boolean awaitReady(Duration most) throws InterruptedException {
        return copy.awaitReady(most);
    }

    /** The number of mirrored tags in the client's namespace, not counting service names. */
    public int size() {
        return copy.size();
    }

    /** Identifies the set of ontologies. */
    public String ontologyVersion() {
        return copy.ontologyVersion();
    }

    /**
     * Returns what Tagbahn's own libraries use of this copy.
     *
     * @hidden
     */
    @Internal
    public CopyEngine engine() {
        return copy;
    }

    CopyRuntime runtime() {
        return copy;
    }

    /** Stops following the registry, and cancels a running reasoner. Pending and later queries fail. */
    @Override
    public void close() {
        copy.close();
    }
}
