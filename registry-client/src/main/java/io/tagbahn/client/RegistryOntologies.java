// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.annotation.Internal;
import io.tagbahn.client.internal.runtime.ClientRuntime;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.NodeCall;
import io.tagbahn.model.ChangeOptions;
import io.tagbahn.model.ConceptPage;
import io.tagbahn.model.ConceptQuery;
import io.tagbahn.model.Criticality;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.OntologyDocument;
import io.tagbahn.model.OntologyInfo;
import io.tagbahn.model.OntologyReceipt;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Registrant;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.TagWarning;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Manages the registry's ontologies: the documents, replicated to every node, that semantic queries are evaluated
 * against. Obtain it from {@link RegistryClient#ontologies}. Thread-safe.
 *
 * <pre>{@code
 * registry.ontologies().put(OntologyFile.read(new Iri("http://example.org/shop"), Path.of("shop.ttl")));
 * }</pre>
 */
public final class RegistryOntologies {

    /** Every node needs time to parse and compile a large document. */
    private static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(60);

    /** The largest document that a registry can store. */
    private static final int DOCUMENT_BYTES_MAX = 1 << 30;

    private final ClientRuntime runtime;
    private final Duration timeout;
    private final boolean force;

    RegistryOntologies(ClientRuntime runtime) {
        this(runtime, TIMEOUT_DEFAULT, false);
    }

    private RegistryOntologies(ClientRuntime runtime, Duration timeout, boolean force) {
        this.runtime = runtime;
        this.timeout = timeout;
        this.force = force;
    }

    /** Returns a copy with a different deadline per call. The default is 60 s. */
    public RegistryOntologies withTimeout(Duration newTimeout) {
        return new RegistryOntologies(runtime, newTimeout, force);
    }

    /**
     * Returns a copy whose uploads and removals are applied even if they are known to do harm. Otherwise a change fails with {@code
     * InvalidArgument} for the field {@code force} if a recent caller would lose its last host, or if a term in use would disappear.
     * This does not override {@link ChangeOptions#ifSafe}.
     *
     * @since 0.9.0
     */
    public RegistryOntologies withForce() {
        return new RegistryOntologies(runtime, timeout, true);
    }

    /**
     * Uploads and activates a document, replacing any document with the same IRI.
     *
     * @throws RegistryException {@code InvalidArgument} if the document is invalid, with line and column if known, or if the change
     *     {@linkplain #withForce would do harm}
     */
    public OntologyReceipt put(OntologyFile file) {
        return await(putting(file, ChangeOptions.APPLY));
    }

    /** Asynchronous version of {@link #put(OntologyFile)}. */
    public CompletionStage<OntologyReceipt> putAsync(OntologyFile file) {
        return runtime.callbacks().on(putting(file, ChangeOptions.APPLY));
    }

    /** Reports what {@link #put(OntologyFile)} would change, without changing anything. */
    public OntologyReceipt dryRun(OntologyFile file) {
        return await(putting(file, ChangeOptions.DRY_RUN));
    }

    /** Asynchronous version of {@link #dryRun}. */
    public CompletionStage<OntologyReceipt> dryRunAsync(OntologyFile file) {
        return runtime.callbacks().on(putting(file, ChangeOptions.DRY_RUN));
    }

    /** Like {@link #put(OntologyFile)}, with options. Check {@link OntologyReceipt#refused} if you set {@code ifSafe}. */
    public OntologyReceipt put(OntologyFile file, ChangeOptions options) {
        return await(putting(file, options));
    }

    /** Asynchronous version of {@link #put(OntologyFile, ChangeOptions)}. */
    public CompletionStage<OntologyReceipt> putAsync(OntologyFile file, ChangeOptions options) {
        return runtime.callbacks().on(putting(file, options));
    }

    /**
     * Fails as a registration would, or returns its warnings. It registers nothing.
     *
     * @hidden
     */
    @Internal
    public List<TagWarning> checkRegistration(RegisterRequest request) {
        try {
            return await(call((node, context) -> node.advertise(request, Registrant.DRY_RUN, context)))
                    .warnings();
        } catch (InvalidArgument e) {
            // A dry run has an invalid generation, so that a node that does not know dry runs stores nothing.
            throw e.field().equals("generation")
                    ? new InvalidArgument("dryRun", "needs nodes of release 0.10.0 or later; nothing was registered", e)
                    : e;
        }
    }

    private CompletableFuture<OntologyReceipt> putting(OntologyFile file, ChangeOptions options) {
        return call((node, context) -> node.semantics().putOntology(file, options, force, context));
    }

    /**
     * Returns a document as it is stored. {@link io.tagbahn.semantics.TaxonomySource#require} gives a taxonomy's YAML.
     *
     * @param iri the ontology's IRI, or its prefix with a colon, such as {@code shop:}
     * @throws RegistryException {@code NotFound} if no document has this IRI
     */
    public OntologyDocument get(Iri iri) {
        return await(download(iri, DOCUMENT_BYTES_MAX));
    }

    /** Asynchronous version of {@link #get}. */
    public CompletionStage<OntologyDocument> getAsync(Iri iri) {
        return runtime.callbacks().on(download(iri, DOCUMENT_BYTES_MAX));
    }

    private CompletableFuture<OntologyDocument> download(Iri iri, int bytesMax) {
        return call((node, context) -> node.semantics().getOntology(iri, bytesMax, context));
    }

    /** Lists all documents, sorted by IRI. */
    public List<OntologyInfo> list() {
        return await(listing());
    }

    /** Asynchronous version of {@link #list}. */
    public CompletionStage<List<OntologyInfo>> listAsync() {
        return runtime.callbacks().on(listing());
    }

    private CompletableFuture<List<OntologyInfo>> listing() {
        return call((node, context) -> node.semantics().listOntologies(context));
    }

    /**
     * Searches the concepts of all documents, and counts their instances.
     *
     * @throws RegistryException {@code InvalidArgument} if the query names a concept that is unknown or ambiguous
     */
    public ConceptPage concepts(ConceptQuery query) {
        return await(searching(query));
    }

    /** Asynchronous version of {@link #concepts}. */
    public CompletionStage<ConceptPage> conceptsAsync(ConceptQuery query) {
        return runtime.callbacks().on(searching(query));
    }

    private CompletableFuture<ConceptPage> searching(ConceptQuery query) {
        return call((node, context) -> node.semantics().concepts(query, context));
    }

    /**
     * Returns the IRI of a concept, to register as a tag. A full IRI is returned without asking the registry.
     *
     * @param concept a short name such as {@code card-payment}, {@code prefix:name} or an IRI
     * @throws RegistryException {@code InvalidArgument} if the name is unknown or ambiguous; it lists the candidates
     */
    public Iri resolve(String concept) {
        return await(resolving(concept));
    }

    private CompletableFuture<Iri> resolving(String concept) {
        return ConceptQuery.fullIri(concept)
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> searching(ConceptQuery.named(concept))
                        .thenApply(page -> page.concepts().get(0).iri()));
    }

    /**
     * Adds concepts to a registration's tags in the background, as soon as each can be {@linkplain #resolve resolved}.
     * The registry need not be running yet, nor the ontology loaded: a failure is logged once, and retried until the
     * registration ends. Replacing the registration's tags afterwards also replaces these.
     *
     * @throws RegistryException {@code InvalidArgument} if a concept is neither a name nor an IRI
     */
    public void addConcepts(Registration registration, List<String> concepts) {
        concepts.forEach(ConceptQuery::fullIri);
        if (!concepts.isEmpty()) {
            registration.addConcepts(runtime, this::resolving, concepts);
        }
    }

    /**
     * Removes a document.
     *
     * @throws RegistryException {@code NotFound} if no document has this IRI, or {@code InvalidArgument} if the removal
     *     {@linkplain #withForce would do harm}
     */
    public void remove(Iri iri) {
        await(removing(iri));
    }

    /** Asynchronous version of {@link #remove(Iri)}. */
    public CompletionStage<Void> removeAsync(Iri iri) {
        return runtime.callbacks().on(removing(iri));
    }

    private CompletableFuture<Void> removing(Iri iri) {
        return call((node, context) -> node.semantics()
                .removeOntology(iri, ChangeOptions.APPLY, force, context)
                .thenAccept(receipt -> {}));
    }

    /** Like {@link #remove(Iri)}, and reports the impact. Check {@link OntologyReceipt#refused} if you set {@code ifSafe}. */
    public OntologyReceipt remove(Iri iri, ChangeOptions options) {
        return await(removing(iri, options));
    }

    /** Asynchronous version of {@link #remove(Iri, ChangeOptions)}. */
    public CompletionStage<OntologyReceipt> removeAsync(Iri iri, ChangeOptions options) {
        return runtime.callbacks().on(removing(iri, options));
    }

    private CompletableFuture<OntologyReceipt> removing(Iri iri, ChangeOptions options) {
        return call((node, context) -> node.semantics().removeOntology(iri, options, force, context));
    }

    private <T> CompletableFuture<T> call(NodeCall<T> call) {
        return runtime.calls().call(timeout, Criticality.NORMAL, call);
    }

    private <T> T await(CompletableFuture<T> answer) {
        return Failures.await(answer, timeout);
    }
}
