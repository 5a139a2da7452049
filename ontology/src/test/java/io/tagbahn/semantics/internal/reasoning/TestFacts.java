// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyScope;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import io.tagbahn.semantics.internal.selection.FactGraph;
import io.tagbahn.semantics.internal.selection.Providers;
import io.tagbahn.semantics.internal.sparql.Budget;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Runs selectors on descriptions, without a registry. */
public final class TestFacts {

    private static final String PREFIXES =
            "PREFIX : <https://shop.example/ns#> PREFIX prov: <http://www.w3.org/ns/prov#> PREFIX rdf: <%s> PREFIX xsd: <%s>\n"
                    .formatted(Vocabulary.RDF, Vocabulary.XSD);

    private TestFacts() {}

    public static FactGraph graphOf(List<String> descriptions) {
        return graphOf(Reasoning.rdfs(), List.of(), descriptions);
    }

    public static FactGraph graphOf(Reasoning reasoning, List<Ontology> ontologies, List<String> descriptions) {
        List<String> tags = descriptions.stream()
                .map(turtle -> Description.read("provider.ttl", (PREFIXES + turtle).getBytes(StandardCharsets.UTF_8)))
                .flatMap(description -> description.tags().stream())
                .map(Tag::spelling)
                .toList();
        return new TagReasoner(reasoning.setup(), ontologies, OntologyScope.EVERYTHING)
                .querying(PredicateSet.ALL)
                .concludeWithGraph(tags, MemoryBudget.UNLIMITED)
                .graph()
                .orElseThrow();
    }

    /** The time limit is a million reads of the clock. */
    public static Providers select(FactGraph graph, String where) {
        return select(graph, where, Map.of());
    }

    /** @param values in Turtle's syntax */
    public static Providers select(FactGraph graph, String where, Map<String, String> values) {
        Budget budget = new Budget(
                100_000,
                new AtomicLong()::incrementAndGet,
                Duration.ofMillis(1),
                () -> new InvalidArgument("query", "too slow"));
        SparqlSelector selector = SparqlSelector.parse(PREFIXES + "SELECT ?provider " + where);
        return graph.select(values.isEmpty() ? selector : selector.withTurtle(values), budget);
    }

    public static List<String> names(Providers providers) {
        return providers.iris().stream()
                .map(iri -> iri.replaceAll("^[^#]*#|~.*", ""))
                .toList();
    }
}
