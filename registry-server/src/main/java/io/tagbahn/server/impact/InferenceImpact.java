// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.impact;

import io.tagbahn.model.Iri;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.OntologyImpact.Change;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPattern;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.impact.DefinitionChange;
import io.tagbahn.semantics.internal.impact.DefinitionChange.Side;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import io.tagbahn.server.callers.CallerIdentity;
import io.tagbahn.server.callers.QueryText;
import io.tagbahn.server.callers.RecordedLookup;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.callers.ValueRows;
import io.tagbahn.server.impact.CallerImpact.Selection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reports the callers that infer from a definition that changes. The registry cannot tell what they would select afterwards. */
final class InferenceImpact {

    /** What a verdict depends on. */
    private record Terms(Optional<MatchQuery> concept, List<String> ofRules) {}

    /** The rows of one query of one caller. */
    private record Asker(CallerIdentity caller, long query) {
        static Asker of(RecordedLookup row) {
            return new Asker(row.caller(), ValueRows.questionOf(row).id());
        }
    }

    /** The rows of one change. The query is without its values, because a caller can bind new ones for every call. */
    private record Dependency(Namespace namespace, String query, String cause) {}

    private final Comparison comparison;
    private final Set<String> entries;
    private final Consumer<DefinitionChange> documents;
    private final Map<String, Iri> conceptsBefore = new HashMap<>();

    /** @param entries the registered tags and service names of all namespaces */
    InferenceImpact(Comparison comparison, Set<String> entries, Consumer<DefinitionChange> documents) {
        this.comparison = comparison;
        this.entries = entries;
        this.documents = documents;
    }

    void report(List<Selection> selections, Findings findings) {
        Map<Terms, List<Selection>> byTerms = groupByTerms(selections);
        byTerms.remove(new Terms(Optional.empty(), List.of())); // these callers have their own ontologies
        if (byTerms.isEmpty()) {
            return;
        }
        Set<String> factTerms = selections.stream()
                .map(selection -> reportOf(selection.row()))
                .filter(report -> !report.patterns().alternatives().isEmpty())
                .flatMap(report -> report.factTerms().stream())
                .collect(Collectors.toSet());
        DefinitionChange definitions =
                new DefinitionChange(comparison.before(), comparison.after(), factTerms, comparison::checkDeadline);
        Optional<String> failure = read(definitions);
        Function<Terms, Optional<String>> judge = failure.isPresent() ? terms -> failure : judgeBy(definitions);
        PatternImpact patterns = new PatternImpact(comparison, definitions, factTerms);
        Predicate<Selection> losesPatterns =
                selection -> failure.isEmpty() && patterns.strands(selection.request(), reportOf(selection.row()));
        ConceptImpact.defined(comparison.before().concepts())
                .forEach(concept -> conceptsBefore.put(concept.value(), concept));
        QueryText texts = new QueryText(comparison.before().concepts());
        Map<Dependency, List<RecordedLookup>> affected = new HashMap<>();
        byTerms.forEach((terms, alike) -> judge.apply(terms).ifPresent(cause -> {
            for (Selection selection : alike) {
                RecordedLookup row = selection.row();
                harm(selection, termsOf(row), withoutValues(row, texts), losesPatterns)
                        .ifPresent(harm -> findings.addHarm(row.caller().namespace(), harm));
                var dependency = new Dependency(row.caller().namespace(), withoutValues(row, texts), cause);
                affected.computeIfAbsent(dependency, first -> new ArrayList<>()).add(row);
            }
        }));
        affected.entrySet().stream()
                .map(entry -> change(entry.getKey(), entry.getValue(), texts))
                .sorted(Comparator.comparing(Change::summary))
                .forEach(findings::add);
    }

    /** The terms that a query has recorded singly are judged together, because a change may concern how two of them relate. */
    private static Map<Terms, List<Selection>> groupByTerms(List<Selection> selections) {
        Map<Terms, List<Selection>> byTerms = new HashMap<>();
        Map<Asker, List<Selection>> single = new HashMap<>();
        for (Selection selection : selections) {
            RecordedLookup row = selection.row();
            if (ValueRows.hasOnlyTerms(row.query()) && !termsOf(row).ofRules().equals(SelectionReport.ALL_TERMS)) {
                single.computeIfAbsent(Asker.of(row), first -> new ArrayList<>())
                        .add(selection);
            } else {
                byTerms.computeIfAbsent(termsOf(row), first -> new ArrayList<>())
                        .add(selection);
            }
        }
        for (List<Selection> rows : single.values()) {
            Set<String> all = new TreeSet<>();
            rows.forEach(selection -> all.addAll(termsOf(selection.row()).ofRules()));
            Terms terms = new Terms(termsOf(rows.get(0).row()).concept(), List.copyOf(all));
            byTerms.computeIfAbsent(terms, first -> new ArrayList<>()).addAll(rows);
        }
        return byTerms;
    }

    /** Other changes of a definition, such as a suspension, may be harmless, and so are only reported. */
    private Optional<String> harm(Selection selection, Terms terms, String query, Predicate<Selection> losesPatterns) {
        Names caller = Names.of(List.of(selection.row().caller().label()));
        List<Iri> named = terms.ofRules().stream()
                .map(conceptsBefore::get)
                .filter(Objects::nonNull)
                .toList();
        List<MatchQuery> concepts = Stream.concat(
                        terms.concept().stream(), named.stream().map(iri -> MatchQuery.of(new TagPattern.Concept(iri))))
                .toList();
        if (comparison.strands(selection.request(), concepts) || losesPatterns.test(selection)) {
            return Optional.of(CallerImpact.lastHostLost(query, caller));
        }
        return named.stream()
                .filter(concept -> !comparison.after().knows(concept))
                .findFirst()
                .map(concept -> "The concept '" + comparison.before().concepts().nameOf(concept)
                        + "' is removed, but is still used by the query " + query + " of "
                        + caller.phrase("caller", "callers") + ".");
    }

    private static String withoutValues(RecordedLookup row, QueryText texts) {
        SelectionReport.Question question = ValueRows.questionOf(row);
        return question.concept().isPresent() ? texts.of(row.query()) : question.text();
    }

    private static SelectionReport reportOf(RecordedLookup row) {
        return ((RecordedQuery.Inferred) row.query()).report();
    }

    private static Terms termsOf(RecordedLookup row) {
        SelectionReport report = reportOf(row);
        return new Terms(report.question().concept(), report.terms());
    }

    /** Returns the cause that applies to all callers if the documents cannot be read. */
    private Optional<String> read(DefinitionChange definitions) {
        try {
            documents.accept(definitions);
            return Optional.empty();
        } catch (RegistryException e) {
            return Optional.of("definitions that could not be compared (" + e.getMessage() + ")");
        }
    }

    /** Returns a function that says on which change some terms depend, if on any. */
    private Function<Terms, Optional<String>> judgeBy(DefinitionChange definitions) {
        Set<String> registered = new HashSet<>();
        for (String entry : entries) {
            comparison.checkDeadline();
            Tag tag = Tag.parse(entry);
            for (TermClosure closure : List.of(comparison.before(), comparison.after())) {
                ChangedTerms.terms(tag, closure).stream()
                        .filter(closure::knows)
                        .map(Iri::value)
                        .forEach(registered::add);
            }
        }
        return terms -> cause(terms, definitions, registered);
    }

    /** Rules and SPARQL can test for absence, so an addition can harm them too. A concept only gains from one. */
    private Optional<String> cause(Terms terms, DefinitionChange definitions, Set<String> registered) {
        if (terms.ofRules().equals(SelectionReport.ALL_TERMS)) {
            return Optional.of("too many terms to report");
        }
        Set<String> inUse = new HashSet<>(registered);
        inUse.addAll(terms.ofRules());
        Stream<String> ofConcept = terms.concept().stream()
                .flatMap(query -> comparison.before().concepts().resolveOrNothing(query.pattern()).stream())
                .flatMap(pattern -> Stream.of(pattern.spelling().split("[<> ]+", -1)))
                .filter(word -> !word.isEmpty());
        return definitions
                .changedTerm(Stream.concat(ofConcept, terms.ofRules().stream()).toList(), inUse, Side.BEFORE)
                .or(() -> definitions.changedTerm(terms.ofRules(), inUse, Side.AFTER))
                .map(term -> "the definition of <" + term + ">, which changes")
                .or(() -> terms.ofRules().stream()
                        .filter(term -> comparison.before().mentions(term)
                                && !comparison.after().mentions(term))
                        .findFirst()
                        .map(term -> "the term <" + term + ">, which is removed"));
    }

    /** Shows the values only if all rows have the same ones. */
    private static Change change(Dependency dependency, List<RecordedLookup> rows, QueryText texts) {
        List<String> asked =
                rows.stream().map(row -> texts.of(row.query())).distinct().toList();
        String query = asked.size() == 1 ? asked.get(0) : dependency.query();
        Names callers = Names.of(rows.stream().map(row -> row.caller().label()).toList());
        Names services =
                Names.of(rows.stream().flatMap(row -> row.lastFound().stream()).toList());
        return new Change(
                Change.LOOKUP_CHANGED,
                true,
                Optional.of(dependency.namespace().name()),
                Optional.empty(),
                Optional.of(query),
                new Dependents(services, new Names(), new Names(), new Names(), callers).affected(),
                "The selection " + query + " of " + callers.phrase("caller", "callers") + " depends on "
                        + dependency.cause() + ".",
                Optional.of(
                        "The caller may lose hosts, and the registry cannot repeat all of its reasoning. Test each caller with the new ontology, and then pass its name to --ignore-caller."
                                + " If 'tagbahn callers' shows that the selection is no longer in use, pass a shorter --callers-since."),
                Optional.empty());
    }
}
