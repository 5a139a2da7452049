// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.query;

import io.tagbahn.semantics.internal.sparql.SelectorVariables;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.op.OpBGP;
import org.apache.jena.sparql.algebra.op.OpExtend;
import org.apache.jena.sparql.algebra.op.OpFilter;
import org.apache.jena.sparql.algebra.op.OpJoin;
import org.apache.jena.sparql.algebra.op.OpLeftJoin;
import org.apache.jena.sparql.algebra.op.OpMinus;
import org.apache.jena.sparql.algebra.op.OpSequence;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.engine.binding.Binding;

/**
 * The variables that occur only as subjects or objects of patterns that every row matches. Giving one a value leaves
 * exactly those rows of the query that have this value, so {@link StoredRows} can be indexed by it. Immutable.
 */
final class PatternParameters {
    /** How often each occurs. */
    private final Map<String, Integer> occurrences = new TreeMap<>();

    /** @param rows the query without its solution modifiers */
    PatternParameters(Op rows, QueryTerms terms) {
        countRequired(rows);
        occurrences.entrySet().removeIf(variable -> !terms.occursOnly(variable.getKey(), variable.getValue()));
        occurrences.remove(SelectorVariables.PROVIDER.getName());
    }

    private void countRequired(Op rows) {
        switch (rows) {
            case OpBGP patterns -> {
                for (Triple pattern : patterns.getPattern()) {
                    count(pattern.getSubject());
                    count(pattern.getObject());
                }
            }
            case OpJoin both -> List.of(both.getLeft(), both.getRight()).forEach(this::countRequired);
            case OpSequence all -> all.getElements().forEach(this::countRequired);
            case OpLeftJoin optional -> countRequired(optional.getLeft());
            case OpMinus minus -> countRequired(minus.getLeft());
            case OpFilter filter -> countRequired(filter.getSubOp());
            case OpExtend bind -> countRequired(bind.getSubOp());
            default -> {}
        }
    }

    private void count(Node term) {
        if (Var.isNamedVar(term)) {
            occurrences.merge(term.getName(), 1, Integer::sum);
        }
    }

    /** Returns those by which rows can be indexed for these values. */
    List<String> among(Binding values) {
        List<String> indexed = new ArrayList<>(occurrences.keySet());
        indexed.removeIf(name -> !values.contains(name));
        return List.copyOf(indexed);
    }
}
