// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Term;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.query.BoundValues;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.jspecify.annotations.Nullable;

/**
 * The result of a {@link SparqlSelector}'s query before its limit. {@code TagIndex.select} turns it into tags.
 *
 * @param iris the values of {@code ?provider}, in the query's order; one is repeated only for another group of its
 *     hosts
 * @param ranks the rank of each of them, which is equal for providers that tie
 * @param columns the other selected variables in the row that has placed each of them
 * @param unknownTerms a warning for each IRI of the query that the graph lacks, which does not apply if the IRI is a
 *     tag
 * @param groups by position, for the providers of which only some hosts are selected there
 */
public record Providers(
        List<String> iris,
        List<Integer> ranks,
        List<List<@Nullable Node>> columns,
        Map<String, String> unknownTerms,
        List<String> diagnostics,
        Map<Integer, HostGroup> groups) {

    public static final Providers NONE = new Providers(List.of(), List.of(), List.of(), Map.of(), List.of(), Map.of());

    /**
     * Returns a function that builds the row at a position, without the selector's own values. It does not refer to the
     * other rows.
     */
    public Supplier<Map<String, Term>> rowAt(int position, SparqlSelector selector) {
        return new FoundRow(iris.get(position), columns.get(position), selector);
    }

    /** Equal ones give equal rows, which spares a refresh from converting every row only to compare it. */
    private record FoundRow(String iri, List<@Nullable Node> values, SparqlSelector selector)
            implements Supplier<Map<String, Term>> {

        @Override
        public Map<String, Term> get() {
            return rowOf(iri, values, selector);
        }
    }

    private static Map<String, Term> rowOf(String iri, List<@Nullable Node> values, SparqlSelector selector) {
        // Unrelated providers share the stand-in for a missing name, so only the generated IRI identifies one of them.
        String provider = OwnedIri.parse(iri)
                .map(OwnedIri::originalProvider)
                .filter(original -> !OwnedIri.isUnnamed(original))
                .orElse(iri);
        Map<String, Term> row = new LinkedHashMap<>();
        termOf(NodeFactory.createURI(provider)).ifPresent(term -> row.put("provider", term));
        for (int i = 0; i < values.size(); i++) {
            String variable = selector.query().columns().get(i).getVarName();
            if (!selector.boundTerms().containsKey(variable)) {
                Optional.ofNullable(values.get(i))
                        .flatMap(Providers::termOf)
                        .ifPresent(term -> row.put(variable, term));
            }
        }
        return row;
    }

    private static Optional<Term> termOf(Node value) {
        try {
            return Optional.of(BoundValues.toTerm(value));
        } catch (InvalidArgument e) {
            return Optional
                    .empty(); // an expression can make up an IRI that is relative, or that a browser would execute
        }
    }

    /** Returns a hash of what decides the hosts, which the columns do not. */
    public int selectionHash() {
        return Objects.hash(iris, ranks, unknownTerms, diagnostics, groups);
    }

    /** Returns whether a host of the provider at a position is selected there. */
    public boolean admits(int position, Instance host) {
        HostGroup group = groups.isEmpty() ? null : groups.get(position);
        return group == null || group.hosts().contains(host.id());
    }
}
