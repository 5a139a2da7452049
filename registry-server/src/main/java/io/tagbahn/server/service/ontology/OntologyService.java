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
import io.tagbahn.model.NotReady;
import io.tagbahn.model.OntologyDocument;
import io.tagbahn.model.OntologyEffect;
import io.tagbahn.model.OntologyImpact;
import io.tagbahn.model.OntologyInfo;
import io.tagbahn.model.OntologyReceipt;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Scope;
import io.tagbahn.model.Signal;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.SourceFormat;
import io.tagbahn.semantics.TaxonomySource;
import io.tagbahn.server.access.Permission;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.limits.ServiceLimits;
import io.tagbahn.server.ontology.OntologyDraft;
import io.tagbahn.server.ontology.OntologyRepository;
import io.tagbahn.server.ontology.OntologySet;
import io.tagbahn.server.protocol.OntologyHead;
import io.tagbahn.server.service.gateway.AllNamespaces;
import io.tagbahn.server.service.gateway.AuditEntry;
import io.tagbahn.server.service.gateway.Gateway;
import io.tagbahn.server.service.gateway.Ontologies;
import io.tagbahn.server.service.gateway.RequestGuard;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Adds, replaces, removes and reads ontologies. */
public final class OntologyService {

    static final Duration PUT_DEADLINE_DEFAULT = Duration.ofSeconds(60);

    /**
     * The maximum number of concurrent uploads. Each holds a decompressed document and its compiled closure in memory.
     */
    static final int DRAFTS_MAX = 2;

    private static final Duration DRAFTS_RETRY = Duration.ofMillis(500);

    /** The maximum number of warnings in a receipt. */
    static final int WARNINGS_MAX = 100;

    private final RequestGuard guard;

    private final ServiceLimits limits;
    private final ConceptBrowser browser;
    private final Semaphore drafts = new Semaphore(DRAFTS_MAX);
    /** The dry runs of callers that may not upload leave a draft for those that may. */
    private final Semaphore readersDrafts = new Semaphore(DRAFTS_MAX - 1);
    /** The version of the latest change in progress, by ontology. */
    private final Map<Iri, Long> changing = new ConcurrentHashMap<>();

    public OntologyService(RequestGuard guard, ServiceLimits limits) {

        this.guard = guard;

        this.limits = limits;
        this.browser = new ConceptBrowser(limits);
    }

    /**
     * Adds or replaces the ontology with the given IRI on all reachable nodes.
     *
     * @return fails with {@link InvalidArgument}, including the line and column if they are known
     */
    public CompletionStage<OntologyReceipt> put(OntologyPut put, CallContext context) {
        return put(put, Condition.NONE, context);
    }

    /** A condition on the stored ontology. It is checked atomically with the conditional changes of all nodes. */
    @FunctionalInterface
    public interface Condition {

        Condition NONE = contentHash -> true;

        /** @param contentHash of the stored document; empty if there is none */
        boolean holds(Optional<String> contentHash);
    }

    private static void check(OntologyRepository repository, Iri iri, Condition condition) {
        Optional<OntologyHead> head = repository.active().head(iri.value());
        Optional<String> hash = head.filter(known -> !known.isRemoved()).map(OntologyHead::contentHash);
        if (!condition.holds(hash)) {
            throw new StaleGeneration(
                    "ontology " + iri.value()
                            + hash.map(text -> " has the content hash " + text).orElse(" does not exist"),
                    head.map(OntologyHead::version).orElse(0L));
        }
    }

    /** Like {@link #put(OntologyPut, CallContext)}, but fails with {@link StaleGeneration} if the condition is false. */
    public CompletionStage<OntologyReceipt> put(OntologyPut put, Condition condition, CallContext context) {
        Map<String, String> details = new ConcurrentHashMap<>(Map.of(
                "ontology",
                put.iri().value(),
                "bytes",
                String.valueOf(put.document().remaining())));
        ChangeOptions options = put.options();
        CompletionStage<OntologyReceipt> done =
                guard.admit(context, permission(options), PUT_DEADLINE_DEFAULT, (deadlineNanos, gateway) -> {
                    Compression.check(put.contentEncoding());
                    SourceFormat.ofMediaType(put.mediaType()); // rejects an unknown type before it takes a permit
                    Ontologies ontologies = gateway.ontologiesToChange();
                    check(ontologies.repository(), put.iri(), condition); // also here, to save parsing the document
                    return drafting(
                            ontologies.repository(),
                            put.iri(),
                            gateway,
                            version -> put(
                                    put,
                                    new Change(
                                            ontologies, put.iri(), version, options, condition, details, deadlineNanos),
                                    gateway.allNamespaces()));
                });
        return audited("putOntology", options, details, context, done);
    }

    /** An upload or removal in progress. */
    private record Change(
            Ontologies ontologies,
            Iri iri,
            long version,
            ChangeOptions options,
            Condition condition,
            Map<String, String> details,
            long deadlineNanos) {

        OntologyRepository repository() {
            return ontologies.repository();
        }

        /** Runs the check and the write of a conditional change under the lock, so that no other one comes between them. */
        <T> CompletionStage<T> inTurn(Function<Change, CompletionStage<T>> steps) {
            if (options.dryRun() || (!options.ifSafe() && condition.equals(Condition.NONE))) {
                return steps.apply(this);
            }
            return ontologies.exclusively(
                    locked -> steps.apply(new Change(locked, iri, version, options, condition, details, deadlineNanos)),
                    deadlineNanos);
        }

        boolean isApplied(OntologyImpact impact) {
            return !options.dryRun() && !options.refuses(impact);
        }
    }

    private static Permission permission(ChangeOptions options) {
        return options.dryRun() ? Permissions.REVIEW_ONTOLOGIES : Permissions.CHANGE_ONTOLOGIES;
    }

    private CompletionStage<OntologyReceipt> audited(
            String operation,
            ChangeOptions options,
            Map<String, String> details,
            CallContext context,
            CompletionStage<OntologyReceipt> done) {
        if (options.dryRun()) {
            details.put("dryRun", "true");
        }
        AuditEntry.addWaivers(details, options);
        return guard.auditor().record(operation, details, context, done, receipt -> {
            if (options.dryRun()) {
                return "previewed";
            }
            return receipt.refused() ? "refused" : AuditEntry.DONE;
        });
    }

    /** Runs a change that holds a draft in memory, and passes it its version. */
    private <T> CompletionStage<T> drafting(
            OntologyRepository repository, Iri iri, Gateway gateway, LongFunction<CompletionStage<T>> change) {
        Supplier<CompletionStage<T>> start = () -> withPermit(drafts, () -> withVersion(repository, iri, change));
        return Permissions.mayChangeOntologies(gateway.caller()) ? start.get() : withPermit(readersDrafts, start);
    }

    private static <T> CompletionStage<T> withPermit(Semaphore permits, Supplier<CompletionStage<T>> change) {
        if (!permits.tryAcquire()) {
            throw new Overloaded(
                    "too many concurrent ontology uploads on this node (limit " + DRAFTS_MAX + "); retry later",
                    Signal.RETRY_AFTER,
                    Optional.of(DRAFTS_RETRY));
        }
        return withCleanup(change, permits::release);
    }

    private <T> CompletionStage<T> withVersion(
            OntologyRepository repository, Iri iri, LongFunction<CompletionStage<T>> change) {
        long version = nextVersion(repository, iri);
        return withCleanup(() -> change.apply(version), () -> changing.remove(iri, version));
    }

    /** Starts a change and runs the cleanup after it completes, fails or throws. */
    private static <T> CompletionStage<T> withCleanup(Supplier<CompletionStage<T>> change, Runnable cleanup) {
        CompletionStage<T> done;
        try {
            done = change.get();
        } catch (RuntimeException | Error e) {
            cleanup.run();
            throw e;
        }
        return done.whenComplete((result, error) -> cleanup.run());
    }

    private CompletionStage<OntologyReceipt> put(OntologyPut put, Change change, AllNamespaces allNamespaces) {
        OntologyRepository repository = change.repository();
        int bytesMax = repository.config().document().bytesMax();
        return repository
                .draft(put.iri(), put.mediaType(), memory -> {
                    guard.checkDeadline(change.deadlineNanos());
                    return Compression.decompress(put.document(), put.contentEncoding(), bytesMax, memory);
                })
                .thenCompose(draft -> new OntologyReview(
                                allNamespaces, repository, draft, guard, change.deadlineNanos())
                        .review(change.options().dryRun())
                        .thenCompose(review -> change.inTurn(locked -> impact(
                                        locked, draft.before(), draft.after(), Optional.of(draft), allNamespaces)
                                .thenCompose(impact -> conclude(locked, draft, review, impact)))));
    }

    /** The report gets half of the remaining time, so that a slow one is incomplete and does not fail the change. */
    private CompletionStage<OntologyImpact> impact(
            Change change, Closure before, Closure after, Optional<OntologyDraft> draft, AllNamespaces allNamespaces) {
        long nowNanos = guard.nanoTime();
        return allNamespaces.impact(
                before,
                after,
                definitions -> change.repository().readDefinitions(change.iri(), draft, definitions),
                change.options(),
                change.repository()::execute,
                nowNanos + (change.deadlineNanos() - nowNanos) / 2);
    }

    private CompletionStage<OntologyReceipt> conclude(
            Change change, OntologyDraft draft, OntologyReview.Review review, OntologyImpact impact) {
        if (change.isApplied(impact)) {
            OntologyInfo info =
                    info(draft.ontology(), change.version(), change.ontologies().author());
            return apply(change, draft).thenApply(warnings -> {
                // The review's warnings come last, because a long list is cut off.
                warnings.addAll(review.warnings());
                return receipt(change, info, warnings, Optional.empty(), impact);
            });
        }
        Optional<OntologyEffect> effect = change.options().dryRun() ? Optional.of(review.effect()) : Optional.empty();
        return CompletableFuture.completedFuture(receipt(
                change,
                info(draft.ontology(), knownVersion(change.repository(), change.iri()), ""),
                review.warnings(),
                effect,
                impact));
    }

    /** Returns the warnings about the outcome. */
    private CompletionStage<List<String>> apply(Change change, OntologyDraft draft) {
        OntologyHead head = new OntologyHead(
                draft.ontology().iri().value(),
                change.version(),
                draft.ontology().contentHash(),
                draft.format().mediaType(),
                draft.document().length);
        return replicate(
                change,
                head,
                draft.document(),
                Optional.of(draft),
                draft.before().version());
    }

    /**
     * Applies a change on all reachable nodes, and returns the warnings about the outcome.
     *
     * @param reviewed the version of the closure against which the impact was computed
     */
    private CompletionStage<List<String>> replicate(
            Change change, OntologyHead head, byte[] document, Optional<OntologyDraft> draft, String reviewed) {
        // The repository runs this in the same task that applies the change.
        Runnable admission = () -> {
            guard.checkDeadline(change.deadlineNanos());
            check(change.repository(), change.iri(), change.condition());
            if (change.options().ifSafe()
                    && !change.repository().active().closure().version().equals(reviewed)) {
                throw new NotReady(
                        "the ontologies changed while the impact was computed; retry", Optional.of(DRAFTS_RETRY));
            }
        };
        return change.ontologies()
                .replicate(head, document, draft, admission, change.deadlineNanos())
                .thenApply(result -> {
                    change.details().put("version", Long.toString(head.version()));
                    AuditEntry.addNodes(change.details(), result);
                    result.requireDurable();
                    List<String> warnings = new ArrayList<>();
                    if (!change.repository().active().head(head.iri()).equals(Optional.of(head))) {
                        change.details().put("superseded", "true");
                        warnings.add("not in effect: superseded by a later change");
                    }
                    if (!result.missing().isEmpty()) {
                        warnings.add("not yet in effect on " + String.join(", ", result.missing())
                                + " (unreachable, or the update failed); replication will be retried");
                    }
                    result.unsavedWarning().ifPresent(warnings::add);
                    return warnings;
                });
    }

    /**
     * Assigns a version when a change is admitted, so that the later of two changes wins however long each takes. The
     * version exceeds the one known here and is at least the hybrid clock, which orders concurrent changes on different
     * nodes.
     */
    private long nextVersion(OntologyRepository repository, Iri iri) {
        long least = Math.max(knownVersion(repository, iri) + 1, guard.data().hybridMillis());
        return changing.merge(iri, least, (last, next) -> Math.max(last + 1, next));
    }

    private static long knownVersion(OntologyRepository repository, Iri iri) {
        return repository.active().head(iri.value()).map(OntologyHead::version).orElse(0L);
    }

    private static OntologyReceipt receipt(
            Change change,
            OntologyInfo info,
            List<String> warnings,
            Optional<OntologyEffect> effect,
            OntologyImpact impact) {
        change.details().put("impact", summary(impact));
        List<String> reported = warnings;
        if (warnings.size() > WARNINGS_MAX) {
            reported = new ArrayList<>(warnings.subList(0, WARNINGS_MAX));
            reported.add("and " + (warnings.size() - WARNINGS_MAX) + " more warnings");
        }
        return new OntologyReceipt(
                info, reported, effect, Optional.of(impact), change.options().refuses(impact));
    }

    /** Counts the consequences of a change for the audit log, and quotes the first breaking one. */
    private static String summary(OntologyImpact impact) {
        List<OntologyImpact.Change> breaking = impact.changes().stream()
                .filter(OntologyImpact.Change::breaking)
                .toList();
        return breaking.size() + " breaking, " + (impact.changes().size() - breaking.size()) + " safe"
                + (impact.omitted() + impact.hidden() == 0
                        ? ""
                        : ", " + (impact.omitted() + impact.hidden()) + " not shown")
                + (impact.incomplete().isEmpty() ? "" : ", incomplete")
                + (breaking.isEmpty() ? "" : ": " + breaking.get(0).summary());
    }

    private static OntologyInfo info(Ontology ontology, long version, String author) {
        return new OntologyInfo(
                ontology.iri(),
                ontology.contentHash(),
                version,
                ontology.triples(),
                ontology.concepts(),
                ontology.properties(),
                ontology.documentBytes(),
                Optional.of(author).filter(known -> !known.isEmpty()));
    }

    private static OntologyInfo info(OntologySet set, OntologyHead head) {
        return info(
                Objects.requireNonNull(set.ontologies().get(head.iri()), head.iri()), head.version(), head.author());
    }

    /**
     * Removes an ontology from all reachable nodes.
     *
     * @return fails with {@link NotFound}
     */
    public CompletionStage<Void> remove(Iri iri, CallContext context) {
        return remove(iri, Condition.NONE, context);
    }

    /** Like {@link #remove(Iri, CallContext)}, but fails with {@link StaleGeneration} if the condition is false. */
    public CompletionStage<Void> remove(Iri iri, Condition condition, CallContext context) {
        Map<String, String> details = new ConcurrentHashMap<>(Map.of("ontology", iri.value()));
        CompletionStage<Void> done =
                guard.admit(context, Permissions.CHANGE_ONTOLOGIES, PUT_DEADLINE_DEFAULT, (deadlineNanos, gateway) -> {
                    Ontologies ontologies = gateway.ontologiesToChange();
                    checkRemovable(ontologies.repository(), iri);
                    String active = ontologies.repository().active().closure().version();
                    return withVersion(
                            ontologies.repository(),
                            iri,
                            version -> new Change(
                                            ontologies,
                                            iri,
                                            version,
                                            ChangeOptions.APPLY,
                                            condition,
                                            details,
                                            deadlineNanos)
                                    .inTurn(change -> remove(change, active))
                                    .thenAccept(warnings -> {}));
                });
        return guard.auditor().record("removeOntology", details, context, done);
    }

    /** Like {@link #remove(Iri, Condition, CallContext)}, and reports the impact. The receipt describes the removed document. */
    public CompletionStage<OntologyReceipt> remove(
            Iri iri, ChangeOptions options, Condition condition, CallContext context) {
        Map<String, String> details = new ConcurrentHashMap<>(Map.of("ontology", iri.value()));
        CompletionStage<OntologyReceipt> done =
                guard.admit(context, permission(options), PUT_DEADLINE_DEFAULT, (deadlineNanos, gateway) -> {
                    Ontologies ontologies = gateway.ontologiesToChange();
                    checkRemovable(ontologies.repository(), iri);
                    check(ontologies.repository(), iri, condition);
                    return drafting(
                            ontologies.repository(),
                            iri,
                            gateway,
                            version -> new Change(ontologies, iri, version, options, condition, details, deadlineNanos)
                                    .inTurn(change -> reviewAndRemove(change, gateway.allNamespaces())));
                });
        return audited("removeOntology", options, details, context, done);
    }

    /** A removal that is not on disk yet may be repeated, and a document that could not be loaded may be removed. */
    private static void checkRemovable(OntologyRepository repository, Iri iri) {
        if (repository.isSaved(iri.value()) && !repository.isUnreadable(iri)) {
            head(repository, iri);
        }
    }

    private CompletionStage<OntologyReceipt> reviewAndRemove(Change change, AllNamespaces allNamespaces) {
        long known = knownVersion(change.repository(), change.iri());
        OntologyInfo info = Optional.ofNullable(change.repository()
                        .active()
                        .ontologies()
                        .get(change.iri().value()))
                .map(ontology -> info(ontology, known, ""))
                .orElseGet(() -> new OntologyInfo(change.iri(), "", known, 0, 0, 0));
        return change.repository().draftRemoval(change.iri()).thenCompose(draft -> {
            String reviewed = draft.before().version(); // so that the draft is garbage when the removal is applied
            return impact(change, draft.before(), draft.after(), Optional.empty(), allNamespaces)
                    .thenCompose(impact -> {
                        CompletionStage<List<String>> outcome = change.isApplied(impact)
                                ? remove(change, reviewed)
                                : CompletableFuture.completedFuture(List.of());
                        return outcome.thenApply(warnings -> receipt(change, info, warnings, Optional.empty(), impact));
                    });
        });
    }

    private CompletionStage<List<String>> remove(Change change, String reviewed) {
        OntologyHead head = OntologyHead.removed(change.iri().value(), change.version());
        return replicate(change, head, new byte[0], Optional.empty(), reviewed);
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
            OntologyHead head = head(repository, repository.active().named(iri));
            OntologyInfo info = info(repository.active(), head);
            return repository.document(head).thenApply(stored -> {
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
            return repository.withTriples(head(repository, iri));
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
