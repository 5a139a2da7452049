// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference;

import io.tagbahn.client.SemanticMatch;
import io.tagbahn.client.internal.transport.SemanticAnswers;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.SelectionReport;
import io.tagbahn.semantics.SelectionReport.Question;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.description.Facts;
import io.tagbahn.semantics.description.JudgedDescriptions;
import io.tagbahn.semantics.local.JudgedCounts;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Turns the answers of one reasoning into reports. Used by one thread at a time. */
final class ReportWriter {

    private static final Pattern SPACE = Pattern.compile("[\\s\\p{Cc}]+");

    /** @param services some of those that get the calls */
    record Content(SelectionReport report, List<ServiceName> services) {
        boolean selectsLike(Content other) {
            return report.tags().equals(other.report.tags()) && services.equals(other.services);
        }
    }

    private final OntologySource ontologies;

    // All questions share the filter until the reasoner runs again.
    private final JudgedCounts judged = new JudgedCounts();

    ReportWriter(OntologySource ontologies) {
        this.ontologies = ontologies;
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
        return new Content(
                new SelectionReport(question(query), SelectionReport.cut(entries), terms(query), judged(consulted)),
                services);
    }

    /** Returns the report that outdates the earlier reports of all values of a selector. */
    SelectionReport cutoff(SparqlSelector selector) {
        Question asked = question(selector);
        Question cutoff = new Question(
                asked.id(), SelectionReport.digest(Question.CUTOFF), asked.text(), Question.CUTOFF, Optional.empty());
        return new SelectionReport(cutoff, List.of(), List.of(), JudgedDescriptions.NOT_READ);
    }

    private Question question(HostQuery query) {
        if (query instanceof SparqlSelector selector) {
            String values = selector.values().entrySet().stream()
                    .map(value -> "--bind " + value.getKey() + "=" + value.getValue())
                    .collect(Collectors.joining(" "));
            String ties = selector.hasTies() ? " --with-ties" : "";
            return question(selector.text() + ties, "--sparql " + selector.name() + ties, values, Optional.empty());
        }
        MatchQuery match = (MatchQuery) query;
        String pattern = match.pattern().spelling();
        return question(
                pattern + " " + match.mode() + " " + match.subjects(),
                pattern,
                "",
                ontologies instanceof OntologyMirror ? Optional.of(match) : Optional.empty());
    }

    private Question question(String source, String text, String values, Optional<MatchQuery> concept) {
        return new Question(
                SelectionReport.digest(ontologies.identity() + " " + source),
                SelectionReport.digest(values),
                line(text),
                line(values),
                concept);
    }

    private static String line(String text) {
        String line = SPACE.matcher(text).replaceAll(" ");
        return line.length() <= SelectionReport.TEXT_CHARS_MAX
                ? line
                : line.substring(0, line.offsetByCodePoints(SelectionReport.TEXT_CHARS_MAX, -1)) + "…";
    }

    private List<String> terms(HostQuery query) {
        if (!(ontologies instanceof OntologyMirror mirror)) {
            return List.of(); // no upload reaches this reasoning
        }
        Set<String> terms = new TreeSet<>(mirror.ruleTerms());
        if (query instanceof SparqlSelector selector) {
            selector.terms().stream().filter(term -> !Facts.isSchemaTerm(term)).forEach(terms::add);
        }
        List<String> listed = SelectionReport.cut(List.copyOf(terms));
        return listed.size() < terms.size() ? SelectionReport.ALL_TERMS : listed;
    }

    private JudgedDescriptions judged(List<Consulted> consulted) {
        return ontologies.readsTags()
                ? judged.update(consulted.stream().map(Consulted::judged).toList())
                : JudgedDescriptions.NOT_READ;
    }
}
