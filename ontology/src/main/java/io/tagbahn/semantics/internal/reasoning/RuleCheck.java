// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import io.tagbahn.semantics.internal.rules.RuleLocality;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.apache.jena.graph.Node;
import org.apache.jena.reasoner.TriplePattern;
import org.apache.jena.reasoner.rulesys.Builtin;
import org.apache.jena.reasoner.rulesys.ClauseEntry;
import org.apache.jena.reasoner.rulesys.Functor;
import org.apache.jena.reasoner.rulesys.Rule;
import org.apache.jena.reasoner.rulesys.builtins.Now;
import org.apache.jena.reasoner.rulesys.builtins.Regex;

/** Static checks of a rule: it does not depend on the time, stays within the limits, and Jena can compile it. */
final class RuleCheck {

    /** Jena's RETE engine numbers variables with a byte. */
    static final int VARIABLES_MAX = 64;

    private RuleCheck() {}

    /** The reason why a rule is not allowed, if there is one. */
    static Optional<String> problem(Rule rule) {
        if (rule.getNumVars() > VARIABLES_MAX) {
            return Optional.of("the rule has more than " + VARIABLES_MAX + " variables");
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
        return RuleLocality.clauses(rule)
                .flatMap(clause -> problem(clause).stream())
                .findFirst();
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
        if (builtin instanceof Now) {
            return Optional.of("builtin '" + call.getName()
                    + "' is not allowed, because rules run again only when facts change; "
                    + "let the provider state a fact instead");
        }
        if (builtin.getArgLength() != 0 && builtin.getArgLength() != call.getArgLength()) {
            return Optional.of("builtin '" + call.getName() + "' takes " + builtin.getArgLength() + " arguments, not "
                    + call.getArgLength());
        }
        return builtin.getClass() == Regex.class && call.getArgLength() > 1 && call.getArgs()[1].isLiteral()
                ? patternProblem(call.getArgs()[1].getLiteralLexicalForm())
                : Optional.empty();
    }

    private static Optional<String> patternProblem(String pattern) {
        try {
            Pattern.compile(pattern);
            return Optional.empty();
        } catch (PatternSyntaxException e) {
            return Optional.of("builtin 'regex' has an invalid pattern: " + e.getDescription());
        }
    }
}
