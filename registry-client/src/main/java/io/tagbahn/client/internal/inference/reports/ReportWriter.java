// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.reports;

import io.tagbahn.client.SemanticMatch;
import io.tagbahn.client.internal.inference.mirror.OntologyMirror;
import io.tagbahn.client.internal.inference.mirror.OntologySource;
import io.tagbahn.client.internal.transport.SemanticAnswers;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.ranking.SelectionReports;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import java.util.Optional;
import java.util.function.Supplier;

/** Turns the client's answers into reports. Used by one thread at a time. */
final class ReportWriter {

    private final SelectionReports reports;
    private final Supplier<String> secret;

    ReportWriter(OntologySource ontologies, Supplier<String> secret) {
        this.reports = new SelectionReports(
                ontologies.identity(),
                ontologies instanceof OntologyMirror mirror ? Optional.of(mirror.ruleTerms()) : Optional.empty(),
                ontologies.readsTags(),
                ontologies::registryMentions);
        this.secret = secret;
    }

    SelectionReports.Content write(HostQuery query, QueryReports.Selected selected) {
        return reports.write(
                query,
                selected.matches().stream()
                        .filter(SemanticAnswers::canTakeCalls)
                        .map(SemanticMatch::tag),
                selected.matches().stream().flatMap(match -> match.instances().stream()),
                selected.lag().consulted().stream()
                        .map(found -> found.forReport(query))
                        .toList(),
                secret.get());
    }

    SelectionReport cutoff(SparqlSelector selector) {
        return reports.cutoff(selector);
    }
}
