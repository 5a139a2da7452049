// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.reports;

import io.tagbahn.client.SemanticMatch;
import io.tagbahn.client.internal.inference.mirror.Consulted;
import io.tagbahn.client.internal.inference.mirror.OntologyMirror;
import io.tagbahn.client.internal.inference.mirror.OntologySource;
import io.tagbahn.client.internal.transport.SemanticAnswers;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.description.JudgedDescriptions;
import io.tagbahn.semantics.internal.description.ReportedPatterns;
import io.tagbahn.semantics.internal.local.JudgedCounts;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import io.tagbahn.semantics.internal.selection.SelectionReport.Question;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Turns the answers of one reasoning into reports. A report has a bound value only if it is an IRI that the registry
 * already has. Used by one thread at a time.
 */
final class ReportWriter {

    private static final Pattern SPACE = Pattern.compile("[\\s\\p{Cc}]+");

    /** Beyond this number of IRIs, all are forgotten. */
    private static final int REMEMBERED_MAX = 10_000;

    /** @param services the services that get the calls, up to {@link SelectionReport#SERVICES_MAX} */
    record Content(SelectionReport report, List<ServiceName> services) {
        boolean selectsLike(Content other) {
            return report.tags().equals(other.report.tags()) && services.equals(other.services);
        }
    }

    private final OntologySource ontologies;

    // All questions share the filter until the reasoner runs again.
    private final JudgedCounts judged = new JudgedCounts();

    /**
     * Remembered so that a value keeps its row in the record after the last tag with that IRI has gone. The row then
     * shows that its caller finds no provider.
     */
    private final Set<String> reportedIris = new HashSet<>();

    private final Supplier<String> secret;

    ReportWriter(OntologySource ontologies, Supplier<String> secret) {
        this.ontologies = ontologies;
        this.secret = secret;
    }

    Content write(HostQuery asked, QueryReports.Selected selected) {
        List<Consulted> consulted = selected.lag().consulted();
        HostQuery query = asked instanceof MatchQuery match
                ? new MatchQuery(match.pattern(), match.mode(), match.subjects(), false, MatchQuery.LIMIT_DEFAULT)
                : asked;
        Set<String> tags = new LinkedHashSet<>();
        selected.matches().stream()
                .filter(SemanticAnswers::canTakeCalls)
                .limit(SelectionReport.ENTRIES_MAX)
                .map(SemanticMatch::tag)
                .forEachOrdered(tags::add);
        // A later namespace is consulted only if the earlier ones have no host to call.
        for (int i = consulted.size() - 1; i >= 0 && tags.size() < SelectionReport.ENTRIES_MAX; i--) {
            tags.addAll(consulted.get(i).tags(query, tags));
        }
        Map<String, List<String>> entriesByTag = new HashMap<>();
        consulted.forEach(found -> found.addEntries(query, entriesByTag));
        List<String> entries = tags.stream()
                .flatMap(tag -> entriesByTag.getOrDefault(tag, List.of(tag)).stream())
                .distinct()
                .toList();
        List<ServiceName> services = selected.matches().stream()
                .flatMap(match -> match.instances().stream())
                .filter(Instance::canTakeCalls)
                .map(Instance::serviceName)
                .distinct()
                .limit(SelectionReport.SERVICES_MAX)
                .toList();
        Predicate<String> isShown = iri -> mayReport(iri, consulted);
        return new Content(
                new SelectionReport(
                        question(query, isShown),
                        SelectionReport.cut(entries),
                        terms(query, isShown),
                        judged(consulted),
                        patterns(query, isShown)),
                services);
    }

    private boolean mayReport(String iri, List<Consulted> consulted) {
        // The registry removes everything but names from the text of a report.
        if (!SparqlSelector.isName("<" + iri + ">")) {
            return false;
        }
        if (!reportedIris.contains(iri)
                && (ontologies.registryMentions(iri) || consulted.stream().anyMatch(found -> found.hasTerm(iri)))) {
            if (reportedIris.size() >= REMEMBERED_MAX) {
                reportedIris.clear();
            }
            reportedIris.add(iri);
        }
        return reportedIris.contains(iri);
    }

    /** Returns the report that outdates the earlier reports of all values of a selector. */
    SelectionReport cutoff(SparqlSelector selector) {
        Question cutoff = question(selector, Question.CUTOFF, Question.CUTOFF);
        return new SelectionReport(cutoff, List.of(), List.of(), JudgedDescriptions.NOT_READ);
    }

    private Question question(HostQuery query, Predicate<String> isShown) {
        if (query instanceof SparqlSelector selector) {
            Map<String, String> shown = selector.values(isShown);
            String values = shown.entrySet().stream()
                    .map(value -> "--bind " + value.getKey() + "=" + value.getValue())
                    .collect(Collectors.joining(" "));
            if (!shown.containsValue(SparqlSelector.HIDDEN)) {
                return question(selector, values, values);
            }
            // The identity must be stable, so that a job's next run replaces this report. It includes a secret, so that
            // the hidden values cannot be guessed without the token and the query's text.
            return question(selector, values, secret.get() + selector.fingerprint());
        }
        MatchQuery match = (MatchQuery) query;
        String pattern = match.pattern().spelling();
        return new Question(
                idOf(pattern + " " + match.mode() + " " + match.subjects()),
                SelectionReport.digest(""),
                line(pattern),
                "",
                ontologies instanceof OntologyMirror ? Optional.of(match) : Optional.empty());
    }

    private Question question(SparqlSelector selector, String values, String identity) {
        String ties = selector.hasTies() ? " --with-ties" : "";
        return new Question(
                idOf(selector.text() + ties),
                SelectionReport.digest(identity),
                line("--sparql " + selector.name() + ties),
                line(values),
                Optional.empty());
    }

    private long idOf(String source) {
        return SelectionReport.digest(ontologies.identity() + " " + source);
    }

    private static String line(String text) {
        String line = SPACE.matcher(text).replaceAll(" ");
        return line.length() <= SelectionReport.TEXT_CHARS_MAX
                ? line
                : line.substring(0, line.offsetByCodePoints(SelectionReport.TEXT_CHARS_MAX, -1)) + "…";
    }

    private List<String> terms(HostQuery query, Predicate<String> isShown) {
        if (!(ontologies instanceof OntologyMirror mirror)) {
            return List.of(); // uploads to the registry do not affect the application's own ontologies
        }
        Set<String> terms = new TreeSet<>(mirror.ruleTerms());
        if (query instanceof SparqlSelector selector) {
            selector.terms().stream()
                    .filter(term -> !Facts.isSchemaTerm(term))
                    .filter(term -> selector.variablesBoundTo(term).isEmpty()
                            || isShown.test(term)
                            || mirror.registryMentions(term))
                    .forEach(terms::add);
        }
        List<String> listed = SelectionReport.cut(List.copyOf(terms));
        return listed.size() < terms.size() ? SelectionReport.ALL_TERMS : listed;
    }

    private ReportedPatterns patterns(HostQuery query, Predicate<String> isShown) {
        return query instanceof SparqlSelector selector
                ? selector.query()
                        .required()
                        .forReport(
                                selector.boundTerms(),
                                isShown,
                                ontologies instanceof OntologyMirror mirror ? mirror.ruleTerms() : Set.of())
                : ReportedPatterns.UNKNOWN;
    }

    private JudgedDescriptions judged(List<Consulted> consulted) {
        return ontologies.readsTags()
                ? judged.update(consulted.stream().map(Consulted::judged).toList())
                : JudgedDescriptions.NOT_READ;
    }
}
