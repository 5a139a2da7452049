// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.query;

import io.tagbahn.model.Iri;
import io.tagbahn.model.Term;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.description.ReportedPatterns;
import io.tagbahn.semantics.internal.local.PatternMatches;
import io.tagbahn.semantics.internal.local.TransitiveGraph;
import io.tagbahn.semantics.internal.local.TripleCounts;
import io.tagbahn.semantics.internal.sparql.SelectorVariables;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.graph.Triple;
import org.apache.jena.riot.out.NodeFmtLib;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.OpVars;
import org.apache.jena.sparql.algebra.op.Op1;
import org.apache.jena.sparql.algebra.op.Op2;
import org.apache.jena.sparql.algebra.op.OpBGP;
import org.apache.jena.sparql.algebra.op.OpExtend;
import org.apache.jena.sparql.algebra.op.OpFilter;
import org.apache.jena.sparql.algebra.op.OpJoin;
import org.apache.jena.sparql.algebra.op.OpLeftJoin;
import org.apache.jena.sparql.algebra.op.OpModifier;
import org.apache.jena.sparql.algebra.op.OpPath;
import org.apache.jena.sparql.algebra.op.OpProject;
import org.apache.jena.sparql.algebra.op.OpSequence;
import org.apache.jena.sparql.algebra.op.OpTable;
import org.apache.jena.sparql.algebra.op.OpUnion;
import org.apache.jena.sparql.core.Substitute;
import org.apache.jena.sparql.core.TriplePath;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.engine.binding.BindingBuilder;
import org.apache.jena.sparql.expr.E_Exists;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprFunction;
import org.apache.jena.sparql.expr.ExprFunctionOp;
import org.apache.jena.sparql.expr.ExprList;
import org.apache.jena.sparql.path.P_Inverse;
import org.apache.jena.sparql.path.P_Link;
import org.apache.jena.sparql.path.P_Seq;
import org.apache.jena.sparql.path.Path;
import org.apache.jena.vocabulary.RDF;

/**
 * The triple patterns about {@code ?provider} that every row of a query must match, whatever its values. The providers
 * that match them are a superset of those that the query can select. Immutable once constructed.
 */
public final class RequiredPatterns {

    /** Beyond this number, a further union in a join is ignored, which only widens the superset. */
    private static final int ALTERNATIVES_MAX = 16;

    private static final List<List<Triple>> NONE = List.of(List.of());

    /** No variable of a query has this in its name. */
    private static final String SCOPE_MARK = "/";

    private final Var provider;

    /** A row matches all patterns of at least one of these lists. Other variables are replaced by {@link Node#ANY}. */
    private final List<List<Triple>> alternatives;

    /** The same for all required patterns, whatever they are about, and with their variables. */
    private final List<List<Triple>> ofAnySubject;

    /** The variables whose values decide whether a row stays, beyond matching the patterns. */
    private final Set<Node> tested = new HashSet<>();

    /** The variables that only {@code OPTIONAL} sets. */
    private final Set<Node> optional = new HashSet<>();

    /** Whether a row may also need statements that the patterns do not show. */
    private boolean isPartial;

    /** The last operations of the query, which order its rows and compute their columns, but drop none. */
    private final Set<Op> finalSteps = Collections.newSetFromMap(new IdentityHashMap<>());

    private int generated;

    RequiredPatterns(Op algebra, Var provider) {
        this.provider = provider;
        for (Op step = algebra;
                step instanceof OpModifier || step instanceof OpExtend;
                step = ((Op1) step).getSubOp()) {
            finalSteps.add(step);
        }
        this.ofAnySubject = of(algebra);
        UnaryOperator<Node> widen = term -> term.isConcrete() || provider.equals(term) ? term : Node.ANY;
        this.alternatives = ofAnySubject.stream()
                .map(patterns -> patterns.stream()
                        .filter(pattern ->
                                provider.equals(pattern.getSubject()) || provider.equals(pattern.getObject()))
                        .map(pattern -> map(pattern, widen))
                        .toList())
                .toList();
        isPartial |= !Collections.disjoint(optional, tested);
    }

    /**
     * Returns the patterns for a report. It has no literal, and no value but the accepted IRIs.
     *
     * @param ruleTerms the IRIs in the caller's rules, which may conclude what no host states
     */
    public ReportedPatterns forReport(Map<String, Term> values, Predicate<String> isShown, Set<String> ruleTerms) {
        if (alternatives.stream().anyMatch(List::isEmpty) || values.containsKey(provider.getName())) {
            return ReportedPatterns.UNKNOWN;
        }
        Map<Node, String> spellings = new HashMap<>(Map.of(provider, ReportedPatterns.PROVIDER));
        Function<Node, String> spell = term -> {
            Term value = term.isVariable() ? values.get(term.getName().split(SCOPE_MARK, 2)[0]) : null;
            if (term.isURI()) {
                return "<" + term.getURI() + ">";
            } else if (value instanceof Iri iri && isShown.test(iri.value())) {
                return iri.ntriples();
            }
            boolean isTested = value != null || !term.isVariable() || tested.contains(term);
            return spellings.computeIfAbsent(term, _ -> (isTested ? "$" : "?") + spellings.size());
        };
        Predicate<Triple> isStated = pattern -> pattern.getPredicate().equals(RDF.Nodes.type)
                || !Facts.isSchemaTerm(pattern.getPredicate().getURI());
        Predicate<Triple> isConcluded = pattern -> Stream.of(pattern.getPredicate(), pattern.getObject())
                .map(spell)
                .anyMatch(term -> term.startsWith("<") && ruleTerms.contains(term.substring(1, term.length() - 1)));
        List<List<String>> spelled = ofAnySubject.stream()
                .map(patterns -> patterns.stream()
                        .filter(isStated.and(isConcluded.negate()))
                        .map(pattern -> Stream.of(pattern.getSubject(), pattern.getPredicate(), pattern.getObject())
                                .map(spell)
                                .collect(Collectors.joining(" ")))
                        .toList())
                .toList();
        return ReportedPatterns.ofAtMost(spelled, !isPartial && ruleTerms.isEmpty());
    }

    /**
     * Returns a query for the required patterns of another, with the IRIs among its values, unless it requires nothing.
     */
    public static Optional<String> queryOf(String query, Map<String, Term> values) {
        BindingBuilder iris = Binding.builder();
        values.forEach((variable, value) -> {
            if (value instanceof Iri iri && !variable.equals(SelectorVariables.PROVIDER.getName())) {
                iris.add(Var.alloc(variable), NodeFactory.createURI(iri.value()));
            }
        });
        Op algebra = Substitute.substitute(SelectorAlgebra.of(SelectorAlgebra.parse(query)), iris.build());
        String union = new RequiredPatterns(algebra, SelectorVariables.PROVIDER)
                .alternatives.stream()
                        .filter(patterns -> !patterns.isEmpty())
                        .limit(ALTERNATIVES_MAX)
                        .map(patterns -> patterns.stream()
                                .map(RequiredPatterns::format)
                                .collect(Collectors.joining(" . ", "{ ", " }")))
                        .collect(Collectors.joining(" UNION "));
        return union.isEmpty() ? Optional.empty() : Optional.of("SELECT DISTINCT ?provider { " + union + " }");
    }

    private static String format(Triple pattern) {
        return Stream.of(pattern.getSubject(), pattern.getPredicate(), pattern.getObject())
                .map(term -> term.isConcrete() ? NodeFmtLib.strNT(term) : term.isVariable() ? "?provider" : "[]")
                .collect(Collectors.joining(" "));
    }

    /** Returns whether no row can match without a statement that has this IRI. */
    public boolean need(String iri) {
        Node term = NodeFactory.createURI(iri);
        return ofAnySubject.stream()
                .allMatch(patterns -> patterns.stream()
                        .anyMatch(pattern -> List.of(pattern.getSubject(), pattern.getPredicate(), pattern.getObject())
                                .contains(term)));
    }

    private List<List<Triple>> of(Op operation) {
        return switch (operation) {
            case OpBGP block -> about(block.getPattern().getList().stream());
            case OpPath path -> {
                TriplePath pattern = path.getTriplePath();
                yield about(stepsOf(pattern.getSubject(), pattern.getPath(), pattern.getObject()));
            }
            case OpSequence sequence ->
                sequence.getElements().stream().map(this::of).reduce(NONE, this::join);
            case OpJoin join -> join(of(join.getLeft()), of(join.getRight()));
            case OpUnion union ->
                Stream.concat(of(union.getLeft()).stream(), of(union.getRight()).stream())
                        .toList();
            case OpLeftJoin join -> {
                Set<Var> added = OpVars.visibleVars(join.getRight());
                added.removeAll(OpVars.visibleVars(join.getLeft()));
                optional.addAll(added);
                yield of(join.getLeft());
            }
            case Op2 minus -> {
                tested.addAll(OpVars.visibleVars(minus.getRight()));
                yield of(minus.getLeft());
            }
            case OpFilter filter ->
                ExprList.splitConjunction(filter.getExprs()).getList().stream()
                        .map(condition -> of(condition, filter.getSubOp()))
                        .reduce(of(filter.getSubOp()), this::join);
            case OpExtend bind -> {
                if (!finalSteps.contains(bind) || bind.getVarExprList().contains(provider)) {
                    bind.getVarExprList().forEachExpr((_, expression) -> noteTested(expression));
                }
                yield of(bind.getSubOp());
            }
            case OpTable table -> {
                tested.addAll(table.getTable().getVars());
                yield NONE;
            }
            case OpProject subquery
            when !subquery.getVars().contains(provider) -> {
                isPartial = true;
                yield NONE;
            }
            case OpProject query -> scoped(query.getSubOp(), query.getVars());
            default -> operation instanceof Op1 unary ? of(unary.getSubOp()) : NONE;
        };
    }

    private List<List<Triple>> of(Expr condition, Op rows) {
        if (condition instanceof E_Exists exists) {
            return scoped(exists.getGraphPattern(), OpVars.fixedVars(rows));
        }
        noteTested(condition);
        return NONE;
    }

    private void noteTested(Expr expression) {
        if (expression instanceof ExprFunctionOp exists) {
            isPartial |= exists instanceof E_Exists;
            tested.addAll(OpVars.mentionedVars(exists.getGraphPattern()));
        } else if (expression instanceof ExprFunction function) {
            function.getArgs().forEach(this::noteTested);
        } else if (expression.isVariable()) {
            tested.add(expression.asVar());
        }
    }

    /** Renames the variables that the enclosing query cannot see, because it may have others of the same names. */
    private List<List<Triple>> scoped(Op inner, Collection<Var> shared) {
        String suffix = SCOPE_MARK + generated++;
        UnaryOperator<Node> rename = term -> {
            if (!(term instanceof Var variable) || shared.contains(variable)) {
                return term;
            }
            Var local = Var.alloc(variable.getName() + suffix);
            if (tested.contains(variable)) {
                tested.add(local);
            }
            return local;
        };
        return of(inner).stream()
                .map(patterns ->
                        patterns.stream().map(pattern -> map(pattern, rename)).toList())
                .toList();
    }

    private Stream<Triple> stepsOf(Node from, Path path, Node to) {
        return switch (path) {
            case P_Link link -> Stream.of(Triple.create(from, link.getNode(), to));
            case P_Inverse inverse -> stepsOf(/* from= */ to, inverse.getSubPath(), /* to= */ from);
            case P_Seq sequence -> {
                Node between = Var.alloc(SCOPE_MARK + generated++);
                yield Stream.concat(
                        stepsOf(from, sequence.getLeft(), between), stepsOf(between, sequence.getRight(), to));
            }
            default -> {
                isPartial = true;
                yield Stream.empty();
            }
        };
    }

    private List<List<Triple>> about(Stream<Triple> patterns) {
        List<Triple> all = patterns.toList();
        List<Triple> named = all.stream()
                .filter(pattern -> pattern.getPredicate().isConcrete())
                .toList();
        isPartial |= named.size() < all.size();
        return List.of(named);
    }

    private static Triple map(Triple pattern, UnaryOperator<Node> ends) {
        return Triple.create(ends.apply(pattern.getSubject()), pattern.getPredicate(), ends.apply(pattern.getObject()));
    }

    private List<List<Triple>> join(List<List<Triple>> left, List<List<Triple>> right) {
        if (left.size() > 1 && right.size() > 1 && left.size() * right.size() > ALTERNATIVES_MAX) {
            isPartial = true;
            return left;
        }
        return left.stream()
                .flatMap(one -> right.stream()
                        .map(other ->
                                Stream.concat(one.stream(), other.stream()).toList()))
                .toList();
    }

    /**
     * Returns the IRIs that match, or empty if there are more than the maximum.
     *
     * @param described stands in for the matches of a query that requires nothing of {@code ?provider}
     */
    public Optional<Set<String>> find(Graph graph, TripleCounts counts, Iterator<String> described, int max) {
        Set<String> found = new HashSet<>();
        for (List<Triple> patterns : alternatives) {
            Iterator<String> matches = patterns.isEmpty() ? described : matchesOf(patterns, graph, counts);
            while (found.size() <= max && matches.hasNext()) {
                found.add(matches.next());
            }
        }
        return found.size() <= max ? Optional.of(found) : Optional.empty();
    }

    private Iterator<String> matchesOf(List<Triple> patterns, Graph graph, TripleCounts counts) {
        Triple rarest = Collections.min(
                patterns,
                Comparator.comparingLong(pattern -> counts.triples(
                        pattern.getPredicate(), bind(pattern, Node.ANY).getObject())));
        List<Predicate<Node>> tests =
                patterns.stream().map(pattern -> testOf(pattern, graph)).toList();
        return matchesOf(rarest, graph)
                .terms()
                .filterKeep(term -> term.isURI() && tests.stream().allMatch(test -> test.test(term)))
                .mapWith(Node::getURI);
    }

    /**
     * Finding the cycles of a hierarchy would take a search for each term, so any term with an edge passes that test.
     */
    private Predicate<Node> testOf(Triple pattern, Graph graph) {
        boolean isLoop = pattern.getSubject().equals(pattern.getObject());
        return isLoop && !TransitiveGraph.isTransitive(graph, pattern.getPredicate())
                ? term -> graph.contains(bind(pattern, term))
                : matchesOf(pattern, graph)::contains;
    }

    private PatternMatches matchesOf(Triple pattern, Graph graph) {
        Triple open = bind(pattern, Node.ANY);
        return provider.equals(pattern.getSubject())
                ? PatternMatches.subjects(graph, open.getPredicate(), open.getObject())
                : PatternMatches.objects(graph, open.getSubject(), open.getPredicate());
    }

    private Triple bind(Triple pattern, Node value) {
        return map(pattern, term -> provider.equals(term) ? value : term);
    }
}
