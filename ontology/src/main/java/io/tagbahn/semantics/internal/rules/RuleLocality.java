// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.rules;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.reasoner.TriplePattern;
import org.apache.jena.reasoner.rulesys.ClauseEntry;
import org.apache.jena.reasoner.rulesys.Functor;
import org.apache.jena.reasoner.rulesys.Node_RuleVariable;
import org.apache.jena.reasoner.rulesys.Rule;
import org.apache.jena.reasoner.rulesys.builtins.BaseBuiltin;
import org.apache.jena.vocabulary.RDF;
import org.apache.jena.vocabulary.RDFS;

/**
 * Proves that rules are <em>local</em>: whatever they conclude about a term depends only on the triples that are
 * reachable from that term or from a constant of the rules. A triple leads from its subject to its predicate and its
 * object. Immutable.
 *
 * <p>This holds by induction if each rule reads only what the subject of its conclusion leads to, and creates no
 * resource. A description to which nothing else leads then cannot affect the conclusions about anything else.
 *
 * <p>RDFS has two exceptions: a domain or range is a class, and a superclass or superproperty is under itself. They are
 * harmless as long as only the ontologies can supply their premises.
 */
public final class RuleLocality {

    /** The builtins that bind a variable to a literal, or to a term that their other arguments lead to. */
    private static final Set<String> BINDING = names(
            "sum addOne difference min max product quotient strConcat regex listEntry listLength countLiteralValues");

    /** The builtins that bind nothing and change no triple. */
    private static final Set<String> TESTING =
            names("equal notEqual lessThan greaterThan le ge isLiteral notLiteral isBNode notBNode isFunctor"
                    + " notFunctor isDType notDType noValue listContains listNotContains "
                    + "listEqual listNotEqual print table tableAll");

    private final List<Rule> rules;
    private final List<TriplePattern> forwardConclusions;
    private final boolean isRdfsReasoner;

    public RuleLocality(List<Rule> rules) {
        this.rules = rules;
        this.forwardConclusions = rules.stream()
                .filter(rule -> !rule.isBackward() || rule.bodyLength() == 0)
                .flatMap(rule -> patterns(rule.getHead()))
                .toList();
        List<Rule> standard = new ArrayList<>(withoutTyping(StandardRules.ofRdfsReasoner()));
        standard.addAll(StandardRules.transitivity());
        this.isRdfsReasoner = standard.containsAll(rules);
    }

    private static Set<String> names(String names) {
        return Set.of(names.split(" ", -1));
    }

    /** Leaves out the rules by which domains and ranges assign types. */
    private static List<Rule> withoutTyping(List<Rule> rdfs) {
        return rdfs.stream()
                .filter(rule -> !"rdfs2".equals(rule.getName()) && !"rdfs3".equals(rule.getName()))
                .toList();
    }

    /** Returns all IRIs in the rules. */
    public Set<Node> constants() {
        return rules.stream().flatMap(RuleLocality::terms).filter(Node::isURI).collect(Collectors.toSet());
    }

    /** Returns why the rules may not be local under these ontologies, or empty if they are local. */
    public Optional<String> obstacle(List<Graph> ontologies) {
        if (isRdfsReasoner) {
            return ontologies.stream()
                    .flatMap(ontology -> Stream.of(RDFS.Nodes.subClassOf, RDFS.Nodes.subPropertyOf)
                            .flatMap(axiom -> ontology.stream(Node.ANY, RDFS.Nodes.subPropertyOf, axiom)))
                    .findFirst()
                    .map(alias -> "an ontology makes " + alias.getSubject() + " a subproperty of " + alias.getObject());
        }
        List<Rule> included = withoutTyping(StandardRules.named("rdfs").orElseThrow());
        return rules.stream()
                .filter(rule -> !included.contains(rule))
                .flatMap(rule ->
                        problem(rule).map(problem -> "the rule " + rule.toShortString() + " " + problem).stream())
                .findFirst();
    }

    private Optional<String> problem(Rule rule) {
        if (clauses(rule).anyMatch(Rule.class::isInstance)) {
            return Optional.of("has a nested rule");
        }
        return Stream.concat(
                        calls(rule).map(call -> problemOfCall(rule, call)),
                        patterns(rule.getHead()).map(head -> problemOfConclusion(rule, head)))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private Optional<String> problemOfCall(Rule rule, Functor call) {
        String name = call.getImplementor().getName();
        if (!call.getImplementor().getClass().getPackageName().equals(BaseBuiltin.class.getPackageName())
                || !(BINDING.contains(name) || TESTING.contains(name))) {
            return Optional.of("calls " + name);
        }
        // A forward rule calls its builtins after all its patterns have matched.
        Set<Integer> bound = variables(Stream.of(rule.getBody())
                .takeWhile(clause -> !rule.isBackward() || !clause.equals(call))
                .filter(TriplePattern.class::isInstance));
        for (Triple search : searches(name, call.getArgs())) {
            if (!isAmong(search.getSubject(), bound)) {
                return Optional.of("calls " + name + " on any subject");
            }
            // The result would depend on the order in which the rules fire. Backward rules run after all forward ones.
            if (!rule.isBackward()
                    && forwardConclusions.stream()
                            .anyMatch(head -> mayMatch(head.getPredicate(), search.getPredicate())
                                    && mayMatch(head.getObject(), search.getObject()))) {
                return Optional.of("calls " + name + " on what a forward rule concludes");
            }
        }
        return Optional.empty();
    }

    /** Returns the patterns with which a builtin starts to read the graph. */
    private static List<Triple> searches(String builtin, Node[] args) {
        Function<Integer, Node> arg = index -> index < args.length ? args[index] : Node.ANY;
        if (builtin.startsWith("list")) {
            return Stream.of(args)
                    .limit(builtin.endsWith("Equal") ? 2 : 1)
                    .flatMap(list ->
                            Stream.of(RDF.Nodes.first, RDF.Nodes.rest).map(link -> Triple.create(list, link, Node.ANY)))
                    .toList();
        }
        return switch (builtin) {
            case "noValue" -> List.of(Triple.create(arg.apply(0), arg.apply(1), arg.apply(2)));
            case "countLiteralValues" -> List.of(Triple.create(arg.apply(0), arg.apply(1), Node.ANY));
            default -> List.of();
        };
    }

    private static boolean mayMatch(Node one, Node other) {
        return !one.isURI() || !other.isURI() || one.equals(other);
    }

    private static Optional<String> problemOfConclusion(Rule rule, TriplePattern head) {
        Node predicate = head.getPredicate();
        if (mayMatch(predicate, RDFS.Nodes.domain) || mayMatch(predicate, RDFS.Nodes.range)) {
            return Optional.of("concludes statements with the predicate " + predicate);
        }
        Set<Integer> bound = variables(Stream.of(rule.getBody())
                .filter(clause -> !(clause instanceof Functor call)
                        || BINDING.contains(call.getImplementor().getName())));
        if (!terms(head).allMatch(term -> isAmong(term, bound))) {
            return Optional.of("has an unbound variable in its conclusion");
        }
        Set<Integer> reached = new HashSet<>();
        if (head.getSubject() instanceof Node_RuleVariable root) {
            reached.add(root.getIndex());
        }
        boolean hasGrown = true;
        while (hasGrown) {
            hasGrown = reached.addAll(
                    variables(patterns(rule.getBody()).filter(pattern -> isAmong(pattern.getSubject(), reached))));
        }
        return patterns(rule.getBody())
                .map(TriplePattern::getSubject)
                .filter(subject -> !isAmong(subject, reached))
                .findFirst()
                .map(subject -> "concludes about " + head.getSubject() + " from facts about " + subject + ", to which "
                        + head.getSubject() + " does not lead");
    }

    /** Returns whether a term is a constant or one of these variables. */
    private static boolean isAmong(Node term, Set<Integer> variables) {
        return term instanceof Node_RuleVariable variable
                ? variables.contains(variable.getIndex())
                : term.isConcrete() && !Functor.isFunctor(term);
    }

    /** Returns the indexes of the variables, because Jena considers all variables equal. A wildcard has none. */
    private static Set<Integer> variables(Stream<? extends ClauseEntry> clauses) {
        return clauses.flatMap(RuleLocality::terms)
                .map(term -> term instanceof Node_RuleVariable variable ? variable.getIndex() : -1)
                .filter(index -> index >= 0)
                .collect(Collectors.toSet());
    }

    /** Returns the terms of a rule or a part of one, with each functor replaced by its arguments. */
    static Stream<Node> terms(ClauseEntry clause) {
        if (clause instanceof Rule rule) {
            return clauses(rule).flatMap(RuleLocality::terms);
        }
        Stream<Node> terms = clause instanceof TriplePattern pattern
                ? Stream.of(pattern.getSubject(), pattern.getPredicate(), pattern.getObject())
                : Stream.of(((Functor) clause).getArgs());
        return terms.flatMap(
                term -> Functor.isFunctor(term) ? terms((Functor) term.getLiteralValue()) : Stream.of(term));
    }

    /** Returns the clauses of a rule's body, and then those of its head. */
    public static Stream<ClauseEntry> clauses(Rule rule) {
        return Stream.concat(Stream.of(rule.getBody()), Stream.of(rule.getHead()));
    }

    private static Stream<Functor> calls(Rule rule) {
        return clauses(rule).filter(Functor.class::isInstance).map(Functor.class::cast);
    }

    static Stream<TriplePattern> patterns(ClauseEntry[] clauses) {
        return Stream.of(clauses).filter(TriplePattern.class::isInstance).map(TriplePattern.class::cast);
    }
}
