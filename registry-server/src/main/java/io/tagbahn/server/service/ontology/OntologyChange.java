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
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.syntax.TurtlePrecheck;
import io.tagbahn.server.impact.Assessment;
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
    private final boolean force;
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
            boolean force,
            Condition condition,
            Map<String, String> details,
            long deadlineNanos) {
        this.guard = guard;
        this.ontologies = ontologies;
        this.iri = iri;
        this.version = version;
        this.options = options;
        this.force = force;
        this.condition = condition;
        this.details = details;
        this.deadlineNanos = deadlineNanos;
    }

    private record Outcome(List<String> warnings, boolean superseded) {}

    CompletionStage<ChangeResult> put(OntologyPut put, AllNamespaces allNamespaces) {
        OntologyRepository repository = repository();
        int bytesMax = repository.config().document().bytesMax();
        return repository
                .draft(put.iri(), put.mediaType(), memory -> {
                    guard.checkDeadline(deadlineNanos);
                    return Compression.decompress(put.document(), put.contentEncoding(), bytesMax, memory);
                })
                .thenCompose(draft -> new OntologyReview(allNamespaces, repository, draft, guard, deadlineNanos)
                        .review(options.dryRun())
                        .thenCompose(review -> inTurn(locked -> repository
                                .redraft(draft)
                                .thenCompose(current -> locked.assessAndPut(current, review, allNamespaces)))));
    }

    private CompletionStage<ChangeResult> assessAndPut(
            OntologyDraft draft, OntologyReview.Review review, AllNamespaces allNamespaces) {
        return impact(draft.before(), draft.after(), Optional.of(draft), allNamespaces)
                .thenCompose(assessment -> conclude(draft, review, withLostLines(draft, assessment)));
    }

    /** A document whose line breaks were dropped on its way has lost all that follows its first comment. */
    private static Assessment withLostLines(OntologyDraft draft, Assessment assessment) {
        if (!draft.ontology().warnings().contains(TurtlePrecheck.NO_LINE_BREAKS)) {
            return assessment;
        }
        List<String> harms =
                new ArrayList<>(List.of("Statements may be lost, because " + TurtlePrecheck.NO_LINE_BREAKS + "."));
        harms.addAll(assessment.harms());
        return new Assessment(assessment.impact(), harms);
    }

    /** Removes the ontology if the options allow it, and reports the impact. */
    CompletionStage<ChangeResult> remove(AllNamespaces allNamespaces) {
        return inTurn(locked -> locked.reviewAndRemove(allNamespaces));
    }

    private OntologyRepository repository() {
        return ontologies.repository();
    }

    /**
     * Runs the check and the write under the lock, so that no other change comes between them. Only a conditional change
     * needs a majority for that, and a forced one waits for nobody.
     */
    private <T> CompletionStage<T> inTurn(Function<OntologyChange, CompletionStage<T>> steps) {
        if (options.dryRun()) {
            return steps.apply(this);
        }
        if (!options.ifSafe() && condition.equals(Condition.NONE)) {
            return force ? steps.apply(this) : ontologies.exclusivelyIfPossible(() -> steps.apply(this), deadlineNanos);
        }
        return ontologies.exclusively(
                locked -> steps.apply(new OntologyChange(
                        guard, locked, iri, version, options, force, condition, details, deadlineNanos)),
                deadlineNanos);
    }

    private boolean isApplied(Assessment assessment) {
        return !options.dryRun()
                && !options.refuses(assessment.impact())
                && (force || assessment.harms().isEmpty());
    }

    private CompletionStage<ChangeResult> reviewAndRemove(AllNamespaces allNamespaces) {
        long known = ChangesInProgress.knownVersion(repository(), iri);
        OntologyInfo info = Optional.ofNullable(
                        repository().active().ontologies().get(iri.value()))
                .map(ontology -> info(ontology, known, ""))
                .orElseGet(() -> new OntologyInfo(iri, "", known, 0, 0, 0));
        return repository().draftRemoval(iri).thenCompose(draft -> {
            String reviewed = draft.before().version(); // so that the draft is garbage when the removal is applied
            return impact(draft.before(), draft.after(), Optional.empty(), allNamespaces)
                    .thenCompose(assessment -> {
                        CompletionStage<Outcome> outcome = isApplied(assessment)
                                ? replicateRemoval(reviewed)
                                : CompletableFuture.completedFuture(new Outcome(List.of(), false));
                        return outcome.thenApply(ended -> result(info, ended, Optional.empty(), assessment));
                    });
        });
    }

    private CompletionStage<Outcome> replicateRemoval(String reviewed) {
        OntologyHead head = OntologyHead.removed(iri.value(), version);
        return replicate(head, new byte[0], Optional.empty(), reviewed);
    }

    /** The report gets half of the remaining time, so that a slow one is incomplete and does not fail the change. */
    private CompletionStage<Assessment> impact(
            TermClosure before, TermClosure after, Optional<OntologyDraft> draft, AllNamespaces allNamespaces) {
        long nowNanos = guard.nanoTime();
        return allNamespaces.impact(
                before,
                after,
                definitions -> repository().readDefinitions(iri, draft, definitions),
                options,
                repository()::execute,
                nowNanos + (deadlineNanos - nowNanos) / 2);
    }

    private CompletionStage<ChangeResult> conclude(
            OntologyDraft draft, OntologyReview.Review review, Assessment assessment) {
        if (isApplied(assessment)) {
            OntologyInfo info = info(draft.ontology(), version, ontologies.author());
            return apply(draft).thenApply(outcome -> {
                // The review's warnings come last, because a long list is cut off.
                List<String> warnings = new ArrayList<>(outcome.warnings());
                warnings.addAll(review.warnings());
                return result(info, new Outcome(warnings, outcome.superseded()), Optional.empty(), assessment);
            });
        }
        Optional<OntologyEffect> effect = options.dryRun() ? Optional.of(review.effect()) : Optional.empty();
        return CompletableFuture.completedFuture(result(
                info(draft.ontology(), ChangesInProgress.knownVersion(repository(), iri), ""),
                new Outcome(review.warnings(), false),
                effect,
                assessment));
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

    private ChangeResult result(
            OntologyInfo info, Outcome outcome, Optional<OntologyEffect> effect, Assessment assessment) {
        OntologyImpact impact = assessment.impact();
        details.put("impact", summary(impact));
        List<String> warnings = new ArrayList<>(outcome.warnings());
        Optional<String> refusal = Optional.empty();
        if (!force && !assessment.harms().isEmpty() && !options.refuses(impact)) {
            String harms = String.join(" ", assessment.harms());
            if (options.dryRun()) {
                warnings.add(0, "the change will be refused unless it is forced. " + harms);
            } else {
                refusal = Optional.of("the change would do harm, so nothing was changed. " + harms
                        + " To apply it anyway, set force, or pass --yes to the command.");
            }
        }
        List<String> reported = warnings;
        if (warnings.size() > WARNINGS_MAX) {
            reported = new ArrayList<>(warnings.subList(0, WARNINGS_MAX));
            reported.add("and " + (warnings.size() - WARNINGS_MAX) + " more warnings");
        }
        boolean refused = options.refuses(impact) || refusal.isPresent();
        return new ChangeResult(
                new OntologyReceipt(info, reported, effect, Optional.of(impact), refused, outcome.superseded()),
                refusal);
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
