// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.query;

import io.tagbahn.model.Iri;
import io.tagbahn.model.Term;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.op.OpBGP;
import org.apache.jena.sparql.algebra.op.OpPath;
import org.apache.jena.sparql.algebra.op.OpSequence;
import org.apache.jena.sparql.core.TriplePath;
import org.apache.jena.sparql.path.P_Alt;
import org.apache.jena.sparql.path.P_NegPropSet;
import org.apache.jena.sparql.path.P_Path0;
import org.apache.jena.sparql.path.P_Path1;
import org.apache.jena.sparql.path.P_Path2;
import org.apache.jena.sparql.path.P_Seq;
import org.apache.jena.sparql.path.P_ZeroOrMore1;
import org.apache.jena.sparql.path.P_ZeroOrOne;
import org.apache.jena.sparql.path.Path;
import org.apache.jena.vocabulary.RDF;
import org.jspecify.annotations.Nullable;

/** Collects the predicates of the statements on which a query's result depends. If in doubt, all of them count. */
final class QueriedPredicates {

    /** The diagnostics of every query follow the links to the providers' original IRIs. */
    private final Set<String> iris = new HashSet<>(Set.of(Facts.SPECIALIZATION_OF.value()));

    private final Set<String> variables = new HashSet<>();

    /** The paths that may have no step, and so match every node of the graph unless one of their ends is fixed. */
    private final List<TriplePath> openPaths = new ArrayList<>();

    private boolean readsAll;

    /** The result of {@link #with} if no value affects it. Each call asks for it. */
    private volatile @Nullable PredicateSet ofAllValues;

    void add(Triple pattern) {
        if (pattern.getPredicate().isURI()) {
            iris.add(pattern.getPredicate().getURI());
        } else {
            variables.add(pattern.getPredicate().getName());
        }
        readsAll |= pattern.getObject().equals(RDF.Nodes.Property); // OWL gives every predicate this type
    }

    void add(TriplePath pattern) {
        addSteps(pattern.getPath());
        readsAll |= pattern.getObject().equals(RDF.Nodes.Property);
        if (mayBeEmpty(pattern.getPath()) && endsOf(pattern).allMatch(Node::isVariable)) {
            openPaths.add(pattern);
        }
    }

    /** Notes that the patterns of a block, which have all been added, fix the ends of its paths. */
    void join(OpSequence block) {
        Set<Node> fixed = new HashSet<>();
        List<TriplePath> paths = new ArrayList<>();
        for (Op element : block.getElements()) {
            if (element instanceof OpBGP triples) {
                triples.getPattern().forEach(triple -> fixed.addAll(List.of(triple.getSubject(), triple.getObject())));
            } else if (element instanceof OpPath path) {
                paths.add(path.getTriplePath());
            }
        }
        for (TriplePath path : paths) {
            if (!openPaths.contains(path) || endsOf(path).anyMatch(fixed::contains)) {
                openPaths.remove(path);
                endsOf(path).forEach(fixed::add);
            }
        }
    }

    private static Stream<Node> endsOf(TriplePath path) {
        return Stream.of(path.getSubject(), path.getObject());
    }

    private void addSteps(Path path) {
        if (path instanceof P_Path0 link) {
            iris.add(link.getNode().getURI());
        } else if (path instanceof P_Path1 unary) {
            addSteps(unary.getSubPath());
        } else if (path instanceof P_Path2 binary) {
            addSteps(binary.getLeft());
            addSteps(binary.getRight());
        } else if (path instanceof P_NegPropSet) {
            readsAll = true;
        }
    }

    private static boolean mayBeEmpty(Path path) {
        if (path instanceof P_Seq sequence) {
            return mayBeEmpty(sequence.getLeft()) && mayBeEmpty(sequence.getRight());
        } else if (path instanceof P_Alt choice) {
            return mayBeEmpty(choice.getLeft()) || mayBeEmpty(choice.getRight());
        }
        return path instanceof P_ZeroOrOne
                || path instanceof P_ZeroOrMore1
                || (path instanceof P_Path1 unary && mayBeEmpty(unary.getSubPath()));
    }

    /** Returns the predicates, given the values of some variables. */
    PredicateSet with(Map<String, Term> values) {
        if (!openPaths.isEmpty() || !variables.isEmpty()) {
            return find(values);
        }
        PredicateSet known = ofAllValues;
        if (known == null) {
            known = find(values);
            ofAllValues = known;
        }
        return known;
    }

    private PredicateSet find(Map<String, Term> values) {
        boolean matchesEveryNode =
                openPaths.stream().anyMatch(path -> endsOf(path).noneMatch(end -> values.containsKey(end.getName())));
        if (readsAll || matchesEveryNode || !values.keySet().containsAll(variables)) {
            return PredicateSet.ALL;
        }
        List<String> all = new ArrayList<>(iris);
        for (String variable : variables) {
            if (values.get(variable) instanceof Iri predicate) {
                all.add(predicate.value());
            }
        }
        return PredicateSet.of(all);
    }
}
