// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.internal.inference.copy.SelectedHosts;
import io.tagbahn.client.internal.runtime.CopyEngine;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.model.Diagnostics;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Unreachable;
import io.tagbahn.semantics.SparqlSelector;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The status of a selector whose values come with each call. A run without those values checks its terms. Thread-safe. */
final class TemplateStatus implements FeedStatus {

    private final CopyEngine copy;
    private final SparqlSelector template;
    private final CopyFeed feed;
    private final CompletableFuture<Void> first;
    private volatile Optional<SelectedHosts> checked = Optional.empty();
    private volatile Optional<RegistryException> refusal = Optional.empty();
    private CompletableFuture<Void> check;

    TemplateStatus(CopyEngine copy, SparqlSelector template, CopyFeed feed) {
        this.copy = copy;
        this.template = template;
        this.feed = feed;
        this.first = noteResult(feed.firstRun());
        this.check = first;
    }

    private CompletableFuture<Void> noteResult(CompletableFuture<Optional<SelectedHosts>> run) {
        return run.whenComplete(
                        (_, error) -> refusal = Optional.ofNullable(error).map(Failures::of))
                .exceptionally(_ -> Optional.empty())
                .thenAccept(found -> {
                    checked = found;
                    logWarnings(template, lastWarnings());
                });
    }

    void logWarnings(SparqlSelector values, List<String> diagnostics) {
        feed.logWarnings(values, diagnostics);
    }

    @Override
    public boolean isListed() {
        return first.isDone();
    }

    @Override
    public boolean mayBeIncomplete() {
        return checked.filter(found -> found.answer().mayBeIncomplete()).isPresent();
    }

    @Override
    public Optional<RegistryException> error() {
        if (refusal.isPresent()) {
            checkAgain(); // an ontology may have declared the term
        }
        return copy.refusal()
                .or(() -> refusal)
                .or(() -> isListed()
                        ? Optional.empty()
                        : Optional.of(new Unreachable("the descriptions have not arrived")));
    }

    /** Returns the warnings of the last check, and starts another if the copy has changed. */
    @Override
    public List<String> termWarnings() {
        checkAgain();
        return lastWarnings();
    }

    private synchronized void checkAgain() {
        if (check.isDone() && checked.map(SelectedHosts::isOutdated).orElse(true)) {
            check = noteResult(copy.warmUp(template));
        }
    }

    /** The other warnings may be about the placeholders. */
    private List<String> lastWarnings() {
        List<String> diagnostics =
                checked.map(found -> found.answer().diagnostics()).orElse(List.of());
        return Diagnostics.ofEntries(Diagnostics.from(diagnostics).termWarnings().entries().stream()
                .filter(warning -> template.terms().contains(warning.term()))
                .toList());
    }
}
