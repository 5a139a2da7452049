// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.ranking;

import io.tagbahn.model.Instance;
import io.tagbahn.model.Match;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.description.JudgedDescriptions;
import io.tagbahn.semantics.internal.description.ReportedPatterns;
import io.tagbahn.semantics.internal.local.JudgedCounts;
import io.tagbahn.semantics.internal.local.PersistentMap;
import io.tagbahn.semantics.internal.selection.HostGroup;
import io.tagbahn.semantics.internal.selection.Providers;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import io.tagbahn.semantics.internal.selection.SelectionReport.Question;
import java.util.ArrayList;
import java.util.Collections;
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
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Turns the answers of one reasoning into reports. A report has a bound value only if it is an IRI that the registry
 * already has. Used by one thread at a time.
 */
public final class SelectionReports {

    private static final Pattern SPACE = Pattern.compile("[\\s\\p{Cc}]+");

    /** Beyond this number of IRIs, all are forgotten. */
    private static final int REMEMBERED_MAX = 10_000;

    /** @param services the services that get the calls, up to {@link SelectionReport#SERVICES_MAX} */
    public record Content(SelectionReport report, List<ServiceName> services) {
        public boolean selectsLike(Content other) {
            return report.tags().equals(other.report.tags()) && services.equals(other.services);
        }
    }

    /**
     * What an answer has found in one namespace before any limit.
     *
     * @param matches finds the best matching tags
     * @param providers the result of a selector's query, or none for a query by concept
     * @param judged the descriptions that the reasoner had read
     * @param hasTerm tests whether an IRI is a tag of the namespace, or a term of one
     */
    public record Searched(
            Supplier<List<Match>> matches,
            Providers providers,
            PersistentMap<String, String> judged,
            Predicate<String> hasTerm) {

        /** Returns the matching tags. Those that the answer has passed over come last, having no host to call. */
        private List<String> tags(Set<String> called) {
            List<String> tags = new ArrayList<>();
            matches.get().forEach(match -> tags.add(match.tag()));
            int passed = IntStream.range(0, tags.size())
                    .filter(i -> called.contains(tags.get(i)))
                    .max()
                    .orElse(0);
            Collections.rotate(tags, -passed);
            return tags;
        }

        /** Adds the entries of a report that stand for each tag, if only some hosts of a tag qualify. */
        private void addEntries(Map<String, List<String>> entriesByTag) {
            if (!providers.groups().isEmpty()) {
                for (Match match : matches.get()) {
                    HostGroup group = providers.groups().get(match.distance() - 1);
                    entriesByTag
                            .computeIfAbsent(match.tag(), _ -> new ArrayList<>())
                            .add(group == null ? match.tag() : group.condition().entryFor(match.tag()));
                }
            }
        }
    }

    private final String reasoning;
    private final Optional<Set<String>> ruleTerms;
    private final boolean readsTags;
    private final Predicate<String> registryMentions;

    // All questions share the filter until the reasoner runs again.
    private final JudgedCounts judged = new JudgedCounts();

    /**
     * Remembered so that a value keeps its row in the record after the last tag with that IRI has gone. The row then
     * shows that its caller finds no provider.
     */
    private final Set<String> reportedIris = new HashSet<>();

    /**
     * @param reasoning identifies the reasoner and the source of its ontologies
     * @param ruleTerms the IRIs in the reasoner's rules; empty if the ontologies are not the registry's
     * @param registryMentions tests whether the registry's ontologies have an IRI
     */
    public SelectionReports(
            String reasoning, Optional<Set<String>> ruleTerms, boolean readsTags, Predicate<String> registryMentions) {
        this.reasoning = reasoning;
        this.ruleTerms = ruleTerms;
        this.readsTags = readsTags;
        this.registryMentions = registryMentions;
    }

    /**
     * @param called the tags of the answer that have a host that can take calls, best first
     * @param hosts the hosts of the answer
     * @param secret the caller's token
     */
    public Content write(
            HostQuery asked, Stream<String> called, Stream<Instance> hosts, List<Searched> searched, String secret) {
        HostQuery query = asked instanceof MatchQuery match
                ? new MatchQuery(match.pattern(), match.mode(), match.subjects(), false, MatchQuery.LIMIT_DEFAULT)
                : asked;
        Set<String> tags = new LinkedHashSet<>();
        called.limit(SelectionReport.ENTRIES_MAX).forEachOrdered(tags::add);
        // A later namespace is searched only if the earlier ones have no host to call.
        for (int i = searched.size() - 1; i >= 0 && tags.size() < SelectionReport.ENTRIES_MAX; i--) {
            tags.addAll(searched.get(i).tags(tags));
        }
        Map<String, List<String>> entriesByTag = new HashMap<>();
        searched.forEach(found -> found.addEntries(entriesByTag));
        List<String> entries = tags.stream()
                .flatMap(tag -> entriesByTag.getOrDefault(tag, List.of(tag)).stream())
                .distinct()
                .toList();
        List<ServiceName> services = hosts.filter(Instance::canTakeCalls)
                .map(Instance::serviceName)
                .distinct()
                .limit(SelectionReport.SERVICES_MAX)
                .toList();
        Predicate<String> isShown = iri -> mayReport(iri, searched);
        return new Content(
                new SelectionReport(
                        question(query, isShown, secret),
                        SelectionReport.cut(entries),
                        terms(query, isShown),
                        judged(searched),
                        patterns(query, isShown)),
                services);
    }

    private boolean mayReport(String iri, List<Searched> searched) {
        // The registry removes everything but names from the text of a report.
        if (!SparqlSelector.isName("<" + iri + ">")) {
            return false;
        }
        if (!reportedIris.contains(iri)
                && (registryMentions.test(iri)
                        || searched.stream().anyMatch(found -> found.hasTerm().test(iri)))) {
            if (reportedIris.size() >= REMEMBERED_MAX) {
                reportedIris.clear();
            }
            reportedIris.add(iri);
        }
        return reportedIris.contains(iri);
    }

    /** Returns the report that outdates the earlier reports of all values of a selector. */
    public SelectionReport cutoff(SparqlSelector selector) {
        Question cutoff = question(selector, Question.CUTOFF, Question.CUTOFF);
        return new SelectionReport(cutoff, List.of(), List.of(), JudgedDescriptions.NOT_READ);
    }

    private Question question(HostQuery query, Predicate<String> isShown, String secret) {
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
            return question(selector, values, secret + selector.fingerprint());
        }
        MatchQuery match = (MatchQuery) query;
        String pattern = match.pattern().spelling();
        return new Question(
                idOf(pattern + " " + match.mode() + " " + match.subjects()),
                SelectionReport.digest(""),
                line(pattern),
                "",
                ruleTerms.isPresent() ? Optional.of(match) : Optional.empty());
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
        return SelectionReport.digest(reasoning + " " + source);
    }

    private static String line(String text) {
        String line = SPACE.matcher(text).replaceAll(" ");
        return line.length() <= SelectionReport.TEXT_CHARS_MAX
                ? line
                : line.substring(0, line.offsetByCodePoints(SelectionReport.TEXT_CHARS_MAX, -1)) + "…";
    }

    private List<String> terms(HostQuery query, Predicate<String> isShown) {
        if (ruleTerms.isEmpty()) {
            return List.of(); // uploads to the registry do not affect the application's own ontologies
        }
        Set<String> terms = new TreeSet<>(ruleTerms.get());
        if (query instanceof SparqlSelector selector) {
            selector.terms().stream()
                    .filter(term -> !Facts.isSchemaTerm(term))
                    .filter(term -> selector.variablesBoundTo(term).isEmpty()
                            || isShown.test(term)
                            || registryMentions.test(term))
                    .forEach(terms::add);
        }
        List<String> listed = SelectionReport.cut(List.copyOf(terms));
        return listed.size() < terms.size() ? SelectionReport.ALL_TERMS : listed;
    }

    private ReportedPatterns patterns(HostQuery query, Predicate<String> isShown) {
        return query instanceof SparqlSelector selector
                ? selector.query().required().forReport(selector.boundTerms(), isShown, ruleTerms.orElse(Set.of()))
                : ReportedPatterns.UNKNOWN;
    }

    private JudgedDescriptions judged(List<Searched> searched) {
        return readsTags
                ? judged.update(searched.stream().map(Searched::judged).toList())
                : JudgedDescriptions.NOT_READ;
    }
}
