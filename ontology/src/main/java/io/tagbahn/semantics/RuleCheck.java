// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.jena.graph.Node;
import org.apache.jena.reasoner.TriplePattern;
import org.apache.jena.reasoner.rulesys.Builtin;
import org.apache.jena.reasoner.rulesys.ClauseEntry;
import org.apache.jena.reasoner.rulesys.Functor;
import org.apache.jena.reasoner.rulesys.OWLFBRuleReasoner;
import org.apache.jena.reasoner.rulesys.OWLMicroReasoner;
import org.apache.jena.reasoner.rulesys.OWLMiniReasoner;
import org.apache.jena.reasoner.rulesys.Rule;

/** Static checks of a rule: it has no side effects, stays within the limits, and Jena can compile it. */
final class RuleCheck {

    /** Jena's RETE engine numbers variables with a byte. */
    static final int VARIABLES_MAX = 64;

    private RuleCheck() {}

    /** The reason why a rule is not allowed, if there is one. */
    static Optional<String> problem(Rule rule) {
        if (rule.getNumVars() > VARIABLES_MAX) {
            return Optional.of("the rule has more than " + VARIABLES_MAX + " variables");
        }
        if (buildsStructuredTerms(rule) && !isJenas(rule)) {
            // Nested terms can double in size with each step, in a part of Jena that cannot be metered.
            return Optional.of("structured terms such as f(?x) may only be matched by forward rules, not built");
        }
        return clauseProblem(rule);
    }

    private static Optional<String> clauseProblem(Rule rule) {
        if (rule.isBackward()
                && rule.bodyLength() > 0
                && (rule.headLength() != 1 || !(rule.getHeadElement(0) instanceof TriplePattern))) {
            return Optional.of("a backward rule needs exactly one triple pattern before '<-'");
        }
        if (Arrays.stream(rule.getBody()).anyMatch(Rule.class::isInstance)) {
            return Optional.of("a nested rule must come after '->'");
        }
        return clauses(rule).flatMap(clause -> problem(clause).stream()).findFirst();
    }

    private static Optional<String> problem(ClauseEntry clause) {
        if (clause instanceof Rule nested) {
            return nested.isBackward()
                    ? clauseProblem(nested)
                    : Optional.of("a nested rule must be a backward rule; is a ']' missing?");
        }
        if (clause instanceof Functor call) {
            return problem(call);
        }
        Node predicate = ((TriplePattern) clause).getPredicate();
        return predicate.isURI() && predicate.getURI().equals("a")
                ? Optional.of("rules have no keyword 'a'; write rdf:type")
                : Optional.empty();
    }

    private static Optional<String> problem(Functor call) {
        Builtin builtin = call.getImplementor();
        if (builtin == null) {
            return Optional.of("unknown builtin '" + call.getName() + "'");
        }
        if (!SafeBuiltins.isAllowed(builtin)) {
            return Optional.of("builtin '" + call.getName()
                    + "' is not allowed; rules may only use Jena's builtins that have no side effects");
        }
        if (builtin.getArgLength() != 0 && builtin.getArgLength() != call.getArgLength()) {
            return Optional.of("builtin '" + call.getName() + "' takes " + builtin.getArgLength() + " arguments, not "
                    + call.getArgLength());
        }
        return Optional.empty();
    }

    private static boolean buildsStructuredTerms(Rule rule) {
        Stream<ClauseEntry> building = rule.isBackward()
                ? clauses(rule)
                : Stream.concat(
                        Arrays.stream(rule.getHead()),
                        Arrays.stream(rule.getBody()).filter(Functor.class::isInstance));
        return building.anyMatch(clause -> clause instanceof Rule nested
                ? buildsStructuredTerms(nested)
                : terms(clause).anyMatch(Functor::isFunctor));
    }

    private static Stream<Node> terms(ClauseEntry clause) {
        return clause instanceof Functor call
                ? Arrays.stream(call.getArgs())
                : Stream.of(((TriplePattern) clause).getObject());
    }

    private static Stream<ClauseEntry> clauses(Rule rule) {
        return Stream.concat(Arrays.stream(rule.getBody()), Arrays.stream(rule.getHead()));
    }

    /** Jena's OWL rules represent restrictions as structured terms. */
    private static boolean isJenas(Rule rule) {
        return Stream.<Supplier<List<Rule>>>of(
                        OWLMicroReasoner::loadRules, OWLMiniReasoner::loadRules, OWLFBRuleReasoner::loadRules)
                .anyMatch(rules -> rules.get().contains(rule));
    }
}
