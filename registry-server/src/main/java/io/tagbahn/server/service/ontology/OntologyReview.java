// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.ontology;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.OntologyEffect;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.internal.closure.ClosureChange;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.ontology.OntologyDraft;
import io.tagbahn.server.ontology.OntologyRepository;
import io.tagbahn.server.service.gateway.AllNamespaces;
import io.tagbahn.server.service.gateway.RequestGuard;
import io.tagbahn.text.Causes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks an ontology draft against the registered tags, and reports warnings and the effect on matches. Read-only.
 *
 * <p>For a caller that may change ontologies, the counts cover all namespaces, and a tag counts once in each. Examples come only from the namespaces that
 * the {@link AllNamespaces} marks as quotable.
 */
final class OntologyReview {

    private static final Logger log = LoggerFactory.getLogger(OntologyReview.class);
    private static final int PAGE_ENTRIES = 10_000;
    private static final int TAGS_PER_DEADLINE_CHECK = 100;

    /** The maximum number of undefined terms quoted in a warning. */
    private static final int UNKNOWN_TERMS_MAX = 10;

    /** A replacement gets a warning if it loses more than half of the triples, and more than this many. */
    private static final int TRIPLES_LOST_UNREMARKED = 10;

    private final AllNamespaces allNamespaces;
    private final OntologyRepository repository;
    private final OntologyDraft draft;
    private final RequestGuard guard;

    private final long deadlineNanos;
    private final TreeSet<String> unknown = new TreeSet<>();
    private OntologyEffect effect = OntologyEffect.NONE;
    private int tagsUnknown;
    private boolean incomplete;

    record Review(List<String> warnings, OntologyEffect effect) {}

    OntologyReview(
            AllNamespaces allNamespaces,
            OntologyRepository repository,
            OntologyDraft draft,
            RequestGuard guard,
            long deadlineNanos) {

        this.guard = guard;

        this.allNamespaces = allNamespaces;
        this.repository = repository;
        this.draft = draft;
        this.deadlineNanos = deadlineNanos;
    }

    /** @param withEffect true to also compute which tags gain or lose matches */
    CompletionStage<Review> review(boolean withEffect) {
        return pages(Optional.empty(), withEffect).handle((done, error) -> {
            if (error != null) {
                log.info("cannot check the ontology against the registered tags: {}", Causes.describe(error));
                incomplete = true;
            }
            return new Review(warnings(), effect);
        });
    }

    private CompletionStage<Void> pages(Optional<String> after, boolean withEffect) {
        return allNamespaces
                .entries(after, PAGE_ENTRIES, deadlineNanos)
                .thenCompose(page -> repository
                        .submit(() -> {
                            review(page, withEffect);
                            return page;
                        })
                        .thenCompose(seen -> seen.next().isPresent()
                                ? pages(seen.next(), withEffect)
                                : CompletableFuture.completedFuture(null)));
    }

    private void review(AllNamespaces.EntriesPage page, boolean withEffect) {
        incomplete |= page.mayBeIncomplete();
        for (AllNamespaces.Entries ofNamespace : page.byNamespace()) {
            ofNamespace.entries().stream()
                    .gather(Gatherers.windowFixed(TAGS_PER_DEADLINE_CHECK))
                    .forEach(entries -> review(entries, ofNamespace.isQuotable(), withEffect));
        }
    }

    private void review(List<String> entries, boolean isQuotable, boolean withEffect) {
        List<Tag> tags = new ArrayList<>(entries.size());
        TermClosure after = draft.after();
        for (String entry : entries) {
            try {
                tags.add(Tag.parse(entry));
            } catch (InvalidArgument e) {
                log.debug("skipping an entry that is not a valid tag", e);
            }
        }
        for (Tag tag : tags) {
            List<String> terms = after.unknownTerms(tag);
            tagsUnknown += terms.isEmpty() ? 0 : 1;
            if (isQuotable && unknown.size() <= UNKNOWN_TERMS_MAX) {
                unknown.addAll(terms);
            }
        }
        // Each tag takes time in proportion to the number of terms above it.
        if (withEffect) {
            guard.checkDeadline(deadlineNanos);
            OntologyEffect part = ClosureChange.between(draft.before(), after, tags);
            effect = effect.plus(
                    isQuotable ? part : new OntologyEffect(part.tagsGaining(), part.tagsLosing(), List.of()));
        }
    }

    private List<String> warnings() {
        List<String> warnings = new ArrayList<>(draft.ontology().warnings());
        warnings.addAll(draft.after().warningsAbout(draft.ontology().iri()));
        if (!draft.ontology().shapes().triples().isEmpty()) {
            draft.after().shapes().ifPresent(shapes -> warnings.addAll(shapes.warnings()));
        }
        warnings.addAll(draft.after().oddities(draft.ontology()));
        Ontology replaced =
                repository.active().ontologies().get(draft.ontology().iri().value());
        int triples = draft.ontology().triples();
        if (replaced != null && replaced.triples() - triples > Math.max(triples, TRIPLES_LOST_UNREMARKED)) {
            // Line-based formats can be cut between two statements, which no parser notices.
            warnings.add("has " + triples + (triples == 1 ? " triple" : " triples")
                    + ", and the version that it replaces has " + replaced.triples()
                    + "; check that the document is complete");
        }
        if (tagsUnknown > 0) {
            List<String> some = unknown.stream().limit(UNKNOWN_TERMS_MAX).toList();
            warnings.add(tagsUnknown + (tagsUnknown == 1 ? " registered tag uses" : " registered tags use")
                    + " terms that no ontology defines"
                    + (some.isEmpty() ? "" : ", such as " + String.join(", ", some)));
        }
        if (incomplete) {
            warnings.add("some registered tags could not be checked");
        }
        return warnings;
    }
}
