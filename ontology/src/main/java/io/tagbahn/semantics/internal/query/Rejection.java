// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.query;

import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.description.DescriptionText;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.query.QueryConditions.Condition;
import io.tagbahn.semantics.internal.sparql.Budget;
import io.tagbahn.semantics.internal.sparql.Doubt;
import io.tagbahn.semantics.internal.sparql.Monitored;
import io.tagbahn.semantics.internal.sparql.PatternKinds;
import io.tagbahn.semantics.internal.sparql.SelectorVariables;
import io.tagbahn.semantics.internal.view.CanonicalTerms;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.apache.jena.graph.Node;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.serializer.SerializationContext;

/**
 * The first pattern or filter of a query that leaves a provider without a row. Show it only to whoever has asked, and
 * never log it, because the values may be computed from bound ones.
 *
 * @param condition as the query has it, so with variables in place of bound values
 * @param values the provider's first {@value #VALUES_MAX} values in Turtle's syntax, by variable or by property
 */
public record Rejection(String condition, Map<String, List<String>> values) {

    public static final int VALUES_MAX = 5;

    /**
     * Why providers have no row.
     *
     * @param byProvider those that meet the most conditions first. It lacks most of those that meet none
     * @param ofOthers applies to each provider that has neither a row nor an entry
     * @param lastCondition the one that removes the last providers, if the query has no row
     */
    public record All(Map<Node, Rejection> byProvider, Rejection ofOthers, Optional<String> lastCondition) {}

    /** Runs a query with one more condition at a time, and notes where each provider drops out. */
    public static All find(
            SparqlSelector selector, QueriedGraph graph, PatternKinds kinds, Binding values, Budget budget) {
        ProviderQuery query = selector.query();
        QueryConditions conditions =
                new QueryConditions(selector.text(), values.contains(SelectorVariables.PROVIDER), budget);
        Runner runner = new Runner(query, graph, kinds, values, budget, conditions.names);
        Condition first = conditions.all.getFirst();
        SequencedMap<Node, Rejection> rejected = new LinkedHashMap<>();
        Set<Node> left = null;
        Optional<String> last = Optional.empty();
        for (Condition condition : conditions.all) {
            Set<Node> met = runner.providersOf(condition.rows());
            Set<Node> before = left;
            if (before != null) {
                met.retainAll(before);
                before.removeAll(met);
                before.forEach(each -> rejected.putFirst(each, new Rejection(condition.text(), Map.of())));
            }
            if (before == null || !before.isEmpty()) {
                runner.valuesOf(condition, each -> before == null ? !met.contains(each) : before.contains(each))
                        .forEach((each, found) -> rejected.putFirst(each, new Rejection(condition.text(), found)));
            }
            if (met.isEmpty()) {
                last = Optional.of(condition.text());
                break;
            }
            left = met;
        }
        return new All(rejected, new Rejection(first.text(), Map.of()), last);
    }

    /** Runs parts of a query as the whole one runs: in each view, and with negations that match in case of doubt. */
    private record Runner(
            ProviderQuery query,
            QueriedGraph graph,
            PatternKinds kinds,
            Binding values,
            Budget budget,
            SerializationContext names) {

        private void run(Op part, BiConsumer<Node, Binding> action) {
            budget.checkDeadline();
            budget.run = new Doubt.Run(kinds, values, budget.mismatches, new HashMap<>());
            Op monitored = Monitored.all(Substitutions.rename(part, CanonicalTerms::of), names);
            Set<PatternKinds.Probe> doubted = new Negations(monitored, Set.of(), names).probes;
            doubted.removeIf(probe -> !kinds.meetsOtherKind(probe, values));
            graph.forEachRow(
                    new Negations(monitored, doubted, names).rows, query.linksToProviders(), values, budget, action);
        }

        Set<Node> providersOf(Op rows) {
            Set<Node> providers = new HashSet<>();
            run(rows, (provider, _) -> providers.add(provider));
            return providers;
        }

        Map<Node, Map<String, List<String>>> valuesOf(Condition condition, Predicate<Node> isRejected) {
            Map<Node, Map<String, List<String>>> found = new HashMap<>();
            run(
                    condition.evidence(),
                    (provider, row) -> condition.labels().forEach((variable, label) -> {
                        Node value = row.get(variable);
                        if (value != null && !isAnonymous(value) && isRejected.test(provider)) {
                            add(
                                    found.computeIfAbsent(provider, _ -> new TreeMap<>())
                                            .computeIfAbsent(label, _ -> new ArrayList<>()),
                                    value);
                        }
                    }));
            return found;
        }

        private static boolean isAnonymous(Node value) {
            return value.isBlank()
                    || (value.isURI()
                            && OwnedIri.parse(value.getURI())
                                    .filter(OwnedIri::isBlank)
                                    .isPresent());
        }

        /** Keeps the first values in alphabetical order, so that they do not depend on the order of the rows. */
        private void add(List<String> texts, Node value) {
            String text = value.isURI() && OwnedIri.parse(value.getURI()).isPresent()
                    ? DescriptionText.withOriginalNames("<" + value.getURI() + ">")
                    : query.format(value);
            int position = -Collections.binarySearch(texts, text) - 1;
            if (position >= 0 && position < VALUES_MAX) {
                texts.add(position, text);
                if (texts.size() > VALUES_MAX) {
                    texts.removeLast();
                } else {
                    budget.retainRow(1);
                    budget.retainBytes((long) Character.BYTES * text.length());
                }
            }
        }
    }
}
