// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.ontology;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.ChangeOptions;
import io.tagbahn.model.ConceptInfo;
import io.tagbahn.model.ConceptPage;
import io.tagbahn.model.ConceptQuery;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.OntologyDocument;
import io.tagbahn.model.OntologyInfo;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Scope;
import io.tagbahn.model.Signal;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.SourceFormat;
import io.tagbahn.semantics.TaxonomySource;
import io.tagbahn.server.access.Permission;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.limits.ServiceLimits;
import io.tagbahn.server.ontology.OntologyRepository;
import io.tagbahn.server.ontology.OntologySet;
import io.tagbahn.server.protocol.OntologyHead;
import io.tagbahn.server.service.gateway.AuditEntry;
import io.tagbahn.server.service.gateway.Ontologies;
import io.tagbahn.server.service.gateway.RequestGuard;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Adds, replaces, removes and reads ontologies. */
public final class OntologyService {

    static final Duration PUT_DEADLINE_DEFAULT = Duration.ofSeconds(60);

    private final RequestGuard guard;
    private final ServiceLimits limits;
    private final ConceptBrowser browser;
    private final ChangesInProgress changes;

    public OntologyService(RequestGuard guard, ServiceLimits limits) {
        this.guard = guard;
        this.limits = limits;
        this.browser = new ConceptBrowser(limits);
        this.changes = new ChangesInProgress(guard.data()::hybridMillis);
    }

    /**
     * Adds or replaces the ontology with the given IRI on all reachable nodes.
     *
     * @return fails with {@link InvalidArgument}, including the line and column if they are known
     */
    public CompletionStage<ChangeResult> put(OntologyPut put, CallContext context) {
        return put(put, Condition.NONE, context);
    }

    /** A condition on the stored ontology. It is checked atomically with the conditional changes of all nodes. */
    @FunctionalInterface
    public interface Condition {

        Condition NONE = contentHash -> true;

        /** @param contentHash of the stored document; empty if there is none */
        boolean holds(Optional<String> contentHash);
    }

    /** Like {@link #put(OntologyPut, CallContext)}, but fails with {@link StaleGeneration} if the condition is false. */
    public CompletionStage<ChangeResult> put(OntologyPut put, Condition condition, CallContext context) {
        Map<String, String> details = new ConcurrentHashMap<>(Map.of(
                "ontology",
                put.iri().value(),
                "bytes",
                String.valueOf(put.document().remaining())));
        ChangeOptions options = put.options();
        CompletionStage<ChangeResult> done =
                guard.admit(context, permission(options), PUT_DEADLINE_DEFAULT, (deadlineNanos, gateway) -> {
                    Compression.check(put.contentEncoding());
                    SourceFormat.ofMediaType(put.mediaType()); // rejects an unknown type before it takes a permit
                    Ontologies ontologies = gateway.ontologiesToChange();
                    // The condition is also checked here, to save parsing the document.
                    OntologyChange.check(ontologies.repository(), put.iri(), condition);
                    return changes.drafting(
                            ontologies.repository(),
                            put.iri(),
                            gateway,
                            version -> new OntologyChange(
                                            guard,
                                            ontologies,
                                            put.iri(),
                                            version,
                                            options,
                                            put.force(),
                                            condition,
                                            details,
                                            deadlineNanos)
                                    .put(put, gateway.allNamespaces()));
                });
        return audited("putOntology", options, put.force(), details, context, done);
    }

    private static Permission permission(ChangeOptions options) {
        return options.dryRun() ? Permissions.REVIEW_ONTOLOGIES : Permissions.CHANGE_ONTOLOGIES;
    }

    private CompletionStage<ChangeResult> audited(
            String operation,
            ChangeOptions options,
            boolean force,
            Map<String, String> details,
            CallContext context,
            CompletionStage<ChangeResult> done) {
        if (options.dryRun()) {
            details.put("dryRun", "true");
        }
        if (force) {
            details.put("force", "true");
        }
        AuditEntry.addWaivers(details, options);
        return guard.auditor().record(operation, details, context, done, result -> {
            if (options.dryRun()) {
                return "previewed";
            }
            return result.receipt().refused() ? "refused" : AuditEntry.DONE;
        });
    }

    private static OntologyInfo info(OntologySet set, OntologyHead head) {
        return OntologyChange.info(
                Objects.requireNonNull(set.ontologies().get(head.iri()), head.iri()), head.version(), head.author());
    }

    /**
     * Removes an ontology from all reachable nodes, and reports the impact. The receipt describes the removed document.
     *
     * @param force remove it even if that is known to do harm
     * @return fails with {@link NotFound}, or with {@link StaleGeneration} if the condition is false
     */
    public CompletionStage<ChangeResult> remove(
            Iri iri, ChangeOptions options, boolean force, Condition condition, CallContext context) {
        Map<String, String> details = new ConcurrentHashMap<>(Map.of("ontology", iri.value()));
        CompletionStage<ChangeResult> done =
                guard.admit(context, permission(options), PUT_DEADLINE_DEFAULT, (deadlineNanos, gateway) -> {
                    Ontologies ontologies = gateway.ontologiesToChange();
                    checkRemovable(ontologies.repository(), iri);
                    OntologyChange.check(ontologies.repository(), iri, condition);
                    return changes.drafting(
                            ontologies.repository(),
                            iri,
                            gateway,
                            version -> new OntologyChange(
                                            guard,
                                            ontologies,
                                            iri,
                                            version,
                                            options,
                                            force,
                                            condition,
                                            details,
                                            deadlineNanos)
                                    .remove(gateway.allNamespaces()));
                });
        return audited("removeOntology", options, force, details, context, done);
    }

    /** A removal that is not on disk yet may be repeated, and a document that could not be loaded may be removed. */
    private static void checkRemovable(OntologyRepository repository, Iri iri) {
        if (repository.isSaved(iri.value()) && !repository.isUnreadable(iri)) {
            head(repository, iri);
        }
    }

    private static OntologyHead head(OntologyRepository repository, Iri iri) {
        return repository
                .active()
                .head(iri.value())
                .filter(head -> !head.isRemoved())
                .orElseThrow(() -> new NotFound("ontology not found: " + iri.value()));
    }

    /** A document and its content encoding. */
    public record EncodedDocument(OntologyDocument document, Optional<String> contentEncoding) {}

    /**
     * Returns an ontology's document as it is stored.
     *
     * @param iri the ontology's IRI, or its prefix with a colon
     * @param gzip true if the caller accepts gzip
     * @return fails with {@link NotFound}, or with {@link Overloaded} if the document exceeds the response size limit
     */
    public CompletionStage<EncodedDocument> get(Iri iri, boolean gzip, CallContext context) {
        return get(iri, stored -> stored, gzip, context);
    }

    /** Like {@link #get}, but returns a taxonomy's YAML, and fails with {@link NotFound} if the document has none. */
    public CompletionStage<EncodedDocument> getYaml(Iri iri, boolean gzip, CallContext context) {
        return get(iri, TaxonomySource::require, gzip, context);
    }

    private CompletionStage<EncodedDocument> get(
            Iri iri, UnaryOperator<OntologyDocument> form, boolean gzip, CallContext context) {
        return guard.admit(context, Permissions.READ_ONTOLOGIES, PUT_DEADLINE_DEFAULT, (deadlineNanos, gateway) -> {
            OntologyRepository repository = gateway.ontologies().repository();
            return repository.submit(() -> {
                OntologyHead head = head(repository, repository.active().named(iri));
                OntologyInfo info = info(repository.active(), head);
                byte[] stored = repository.readDocument(head);
                OntologyDocument document = form.apply(new OntologyDocument(info, stored, head.mediaType()));
                byte[] sent = gzip ? Compression.compress(document.document()) : document.document();
                if (sent.length > limits.answerBytesMax()) {
                    throw new Overloaded(
                            "document of " + sent.length + " bytes exceeds the response limit of "
                                    + limits.answerBytesMax() + " bytes"
                                    + (gzip ? "" : "; request it with gzip encoding"),
                            Signal.STOP,
                            Optional.empty());
                }
                return new EncodedDocument(
                        new OntologyDocument(info, sent, document.mediaType()),
                        gzip ? Optional.of(Compression.GZIP) : Optional.empty());
            });
        });
    }

    /**
     * Returns an ontology with all of its triples.
     *
     * @return fails with {@link NotFound}, or with {@link Overloaded} if the heap has no room for them
     */
    public CompletionStage<Ontology> withTriples(Iri iri, CallContext context) {
        return guard.admit(context, Permissions.READ_ONTOLOGIES, PUT_DEADLINE_DEFAULT, (deadlineNanos, gateway) -> {
            OntologyRepository repository = gateway.ontologies().repository();
            return repository.submit(() -> repository.readTriples(head(repository, iri)));
        });
    }

    /**
     * Returns the concepts that a query selects. A limited token gets only the counts of the concepts that it may query.
     * The page ends early at the size limit of a response. A token that may register but not read can
     * {@linkplain ConceptQuery#named resolve a name}, and learns only the IRI.
     *
     * @return fails with {@link InvalidArgument} if the query names a concept that is unknown or ambiguous
     */
    public CompletionStage<ConceptPage> concepts(ConceptQuery query, CallContext context) {
        boolean onlyResolves = query.concept().map(ConceptQuery::named).equals(Optional.of(query.limitedTo(1)));
        Permission permission = onlyResolves ? Permissions.RESOLVE_CONCEPTS : Permissions.READ;
        return guard.admit(context, permission, PUT_DEADLINE_DEFAULT, (deadlineNanos, gateway) -> {
            OntologyRepository repository = gateway.ontologies().repository();
            if (onlyResolves && !gateway.caller().has(Scope.READ)) {
                String name = query.concept().orElseThrow();
                ConceptInfo bare = new ConceptInfo(
                        resolved("concept", name),
                        name,
                        Optional.empty(),
                        List.of(),
                        List.of(),
                        List.of(),
                        0,
                        OptionalInt.empty());
                return CompletableFuture.completedFuture(new ConceptPage(List.of(bare), 1, DegradedReason.NONE));
            }
            return browser.find(query, repository.active().closure(), gateway.records(), repository::execute);
        });
    }

    /**
     * Resolves the concepts of a registration.
     *
     * @return fails with {@link InvalidArgument} if a short or prefixed name is unknown or ambiguous
     */
    public CompletionStage<List<Iri>> resolve(List<String> concepts, CallContext context) {
        return guard.read(
                context,
                Permissions.RESOLVE_CONCEPTS,
                deadlineNanos -> CompletableFuture.completedFuture(IntStream.range(0, concepts.size())
                        .mapToObj(i -> resolved("concepts[" + i + "]", concepts.get(i)))
                        .toList()));
    }

    private Iri resolved(String field, String concept) {
        try {
            return ConceptQuery.fullIri(concept)
                    .orElseGet(() -> guard.closure().concepts().require(concept));
        } catch (InvalidArgument e) {
            throw e.at(field);
        }
    }

    /** Lists all ontologies, sorted by IRI. */
    public CompletionStage<List<OntologyInfo>> list(CallContext context) {
        return guard.read(context, Permissions.READ_ONTOLOGIES, (deadlineNanos, gateway) -> {
            OntologySet set = gateway.ontologies().repository().active();
            return CompletableFuture.completedFuture(
                    set.present().stream().map(head -> info(set, head)).toList());
        });
    }
}
