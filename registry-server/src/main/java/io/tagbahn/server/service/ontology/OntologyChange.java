// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.ontology;

import io.tagbahn.model.ChangeOptions;
import io.tagbahn.model.Iri;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.OntologyEffect;
import io.tagbahn.model.OntologyImpact;
import io.tagbahn.model.OntologyInfo;
import io.tagbahn.model.OntologyReceipt;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.server.ontology.OntologyDraft;
import io.tagbahn.server.ontology.OntologyRepository;
import io.tagbahn.server.protocol.OntologyHead;
import io.tagbahn.server.service.gateway.AllNamespaces;
import io.tagbahn.server.service.gateway.AuditEntry;
import io.tagbahn.server.service.gateway.Ontologies;
import io.tagbahn.server.service.gateway.RequestGuard;
import io.tagbahn.server.service.ontology.OntologyService.Condition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * One admitted upload or removal of an ontology: it computes the impact, replicates the change and builds the receipt.
 */
final class OntologyChange {

    /** The maximum number of warnings in a receipt. */
    static final int WARNINGS_MAX = 100;

    private final RequestGuard guard;
    private final Ontologies ontologies;
    private final Iri iri;
    private final long version;
    private final ChangeOptions options;
    private final Condition condition;
    private final Map<String, String> details;
    private final long deadlineNanos;

    /** @param details receives the outcome for the audit log */
    OntologyChange(
            RequestGuard guard,
            Ontologies ontologies,
            Iri iri,
            long version,
            ChangeOptions options,
            Condition condition,
            Map<String, String> details,
            long deadlineNanos) {
        this.guard = guard;
        this.ontologies = ontologies;
        this.iri = iri;
        this.version = version;
        this.options = options;
        this.condition = condition;
        this.details = details;
        this.deadlineNanos = deadlineNanos;
    }

    private record Outcome(List<String> warnings, boolean superseded) {}

    CompletionStage<OntologyReceipt> put(OntologyPut put, AllNamespaces allNamespaces) {
        OntologyRepository repository = repository();
        int bytesMax = repository.config().document().bytesMax();
        return repository
                .draft(put.iri(), put.mediaType(), memory -> {
                    guard.checkDeadline(deadlineNanos);
                    return Compression.decompress(put.document(), put.contentEncoding(), bytesMax, memory);
                })
                .thenCompose(draft -> new OntologyReview(allNamespaces, repository, draft, guard, deadlineNanos)
                        .review(options.dryRun())
                        .thenCompose(review -> inTurn(locked -> locked.impact(
                                        draft.before(), draft.after(), Optional.of(draft), allNamespaces)
                                .thenCompose(impact -> locked.conclude(draft, review, impact)))));
    }

    /** Removes the ontology if the options allow it, and reports the impact. */
    CompletionStage<OntologyReceipt> remove(AllNamespaces allNamespaces) {
        return inTurn(locked -> locked.reviewAndRemove(allNamespaces));
    }

    /** Removes the ontology without computing the impact. */
    CompletionStage<Void> removeUnreviewed() {
        String active = repository().active().closure().version();
        return inTurn(locked -> locked.replicateRemoval(active)).thenAccept(outcome -> {});
    }

    private OntologyRepository repository() {
        return ontologies.repository();
    }

    /** Runs the check and the write of a conditional change under the lock, so that no other one comes between them. */
    private <T> CompletionStage<T> inTurn(Function<OntologyChange, CompletionStage<T>> steps) {
        if (options.dryRun() || (!options.ifSafe() && condition.equals(Condition.NONE))) {
            return steps.apply(this);
        }
        return ontologies.exclusively(
                locked -> steps.apply(
                        new OntologyChange(guard, locked, iri, version, options, condition, details, deadlineNanos)),
                deadlineNanos);
    }

    private boolean isApplied(OntologyImpact impact) {
        return !options.dryRun() && !options.refuses(impact);
    }

    private CompletionStage<OntologyReceipt> reviewAndRemove(AllNamespaces allNamespaces) {
        long known = ChangesInProgress.knownVersion(repository(), iri);
        OntologyInfo info = Optional.ofNullable(
                        repository().active().ontologies().get(iri.value()))
                .map(ontology -> info(ontology, known, ""))
                .orElseGet(() -> new OntologyInfo(iri, "", known, 0, 0, 0));
        return repository().draftRemoval(iri).thenCompose(draft -> {
            String reviewed = draft.before().version(); // so that the draft is garbage when the removal is applied
            return impact(draft.before(), draft.after(), Optional.empty(), allNamespaces)
                    .thenCompose(impact -> {
                        CompletionStage<Outcome> outcome = isApplied(impact)
                                ? replicateRemoval(reviewed)
                                : CompletableFuture.completedFuture(new Outcome(List.of(), false));
                        return outcome.thenApply(ended -> receipt(info, ended, Optional.empty(), impact));
                    });
        });
    }

    private CompletionStage<Outcome> replicateRemoval(String reviewed) {
        OntologyHead head = OntologyHead.removed(iri.value(), version);
        return replicate(head, new byte[0], Optional.empty(), reviewed);
    }

    /** The report gets half of the remaining time, so that a slow one is incomplete and does not fail the change. */
    private CompletionStage<OntologyImpact> impact(
            Closure before, Closure after, Optional<OntologyDraft> draft, AllNamespaces allNamespaces) {
        long nowNanos = guard.nanoTime();
        return allNamespaces.impact(
                before,
                after,
                definitions -> repository().readDefinitions(iri, draft, definitions),
                options,
                repository()::execute,
                nowNanos + (deadlineNanos - nowNanos) / 2);
    }

    private CompletionStage<OntologyReceipt> conclude(
            OntologyDraft draft, OntologyReview.Review review, OntologyImpact impact) {
        if (isApplied(impact)) {
            OntologyInfo info = info(draft.ontology(), version, ontologies.author());
            return apply(draft).thenApply(outcome -> {
                // The review's warnings come last, because a long list is cut off.
                List<String> warnings = new ArrayList<>(outcome.warnings());
                warnings.addAll(review.warnings());
                return receipt(info, new Outcome(warnings, outcome.superseded()), Optional.empty(), impact);
            });
        }
        Optional<OntologyEffect> effect = options.dryRun() ? Optional.of(review.effect()) : Optional.empty();
        return CompletableFuture.completedFuture(receipt(
                info(draft.ontology(), ChangesInProgress.knownVersion(repository(), iri), ""),
                new Outcome(review.warnings(), false),
                effect,
                impact));
    }

    private CompletionStage<Outcome> apply(OntologyDraft draft) {
        OntologyHead head = new OntologyHead(
                draft.ontology().iri().value(),
                version,
                draft.ontology().contentHash(),
                draft.format().mediaType(),
                draft.document().length);
        return replicate(
                head, draft.document(), Optional.of(draft), draft.before().version());
    }

    /**
     * Applies a change on all reachable nodes.
     *
     * @param reviewed the version of the closure against which the impact was computed
     */
    private CompletionStage<Outcome> replicate(
            OntologyHead head, byte[] document, Optional<OntologyDraft> draft, String reviewed) {
        // The repository runs this in the same task that applies the change.
        Runnable admission = () -> {
            guard.checkDeadline(deadlineNanos);
            check(repository(), iri, condition);
            if (options.ifSafe() && !repository().active().closure().version().equals(reviewed)) {
                throw new NotReady(
                        "the ontologies changed while the impact was computed; retry",
                        Optional.of(ChangesInProgress.DRAFTS_RETRY));
            }
        };
        return ontologies
                .replicate(head, document, draft, admission, deadlineNanos)
                .thenApply(result -> {
                    details.put("version", Long.toString(head.version()));
                    AuditEntry.addNodes(details, result);
                    result.requireDurable();
                    List<String> warnings = new ArrayList<>();
                    boolean superseded = !repository().active().head(head.iri()).equals(Optional.of(head));
                    if (superseded) {
                        details.put("superseded", "true");
                        warnings.add("not in effect: superseded by a later change");
                    }
                    if (!result.missing().isEmpty()) {
                        warnings.add("not yet in effect on " + String.join(", ", result.missing())
                                + " (unreachable, or the update failed); replication will be retried");
                    }
                    result.unsavedWarning().ifPresent(warnings::add);
                    return new Outcome(warnings, superseded);
                });
    }

    /** @throws StaleGeneration if the condition does not hold */
    static void check(OntologyRepository repository, Iri iri, Condition condition) {
        Optional<OntologyHead> head = repository.active().head(iri.value());
        Optional<String> hash = head.filter(known -> !known.isRemoved()).map(OntologyHead::contentHash);
        if (!condition.holds(hash)) {
            throw new StaleGeneration(
                    "ontology " + iri.value()
                            + hash.map(text -> " has the content hash " + text).orElse(" does not exist"),
                    head.map(OntologyHead::version).orElse(0L));
        }
    }

    private OntologyReceipt receipt(
            OntologyInfo info, Outcome outcome, Optional<OntologyEffect> effect, OntologyImpact impact) {
        details.put("impact", summary(impact));
        List<String> warnings = outcome.warnings();
        List<String> reported = warnings;
        if (warnings.size() > WARNINGS_MAX) {
            reported = new ArrayList<>(warnings.subList(0, WARNINGS_MAX));
            reported.add("and " + (warnings.size() - WARNINGS_MAX) + " more warnings");
        }
        return new OntologyReceipt(
                info, reported, effect, Optional.of(impact), options.refuses(impact), outcome.superseded());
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

    static OntologyInfo info(Ontology ontology, long version, String author) {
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
}
