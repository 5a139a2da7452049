// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.text.Causes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.reasoner.rulesys.Builtin;
import org.apache.jena.reasoner.rulesys.BuiltinException;
import org.apache.jena.reasoner.rulesys.Rule;
import org.apache.jena.reasoner.rulesys.RuleContext;
import org.apache.jena.reasoner.rulesys.builtins.BaseBuiltin;
import org.apache.jena.reasoner.rulesys.builtins.Regex;
import org.apache.jena.reasoner.rulesys.impl.BindingVector;
import org.apache.jena.shared.JenaException;

/** The allowlist of rule builtins, and metered versions of those that could escape the limits. */
final class SafeBuiltins {

    /** Jena's builtins, except print (output), now (not repeatable), remove and drop (retract triples). */
    private static final Set<String> ALLOWED = Set.of(("addOne assertDisjointPairs bound countLiteralValues difference"
                    + " equal ge greaterThan hide isBNode isDType isFunctor isLiteral le lessThan listContains listEntry"
                    + " listEqual listLength listMapAsObject listMapAsSubject listNotContains listNotEqual makeInstance"
                    + " makeSkolem makeTemp max min noValue notBNode notDType notEqual notFunctor notLiteral product"
                    + " quotient regex strConcat sum table tableAll unbound uriConcat")
            .split(" ", -1));

    private static final int TEXT_CHARS_MAX = OntologyLimits.IRI_CHARS_MAX;
    private static final int CHARS_PER_FACT = 100;

    private SafeBuiltins() {}

    /** Checks the class as well as the name: an application can register its own code under any name. */
    static boolean isAllowed(Builtin builtin) {
        return builtin.getClass().getPackageName().equals(BaseBuiltin.class.getPackageName())
                && ALLOWED.contains(builtin.getName());
    }

    static Builtin metered(Builtin builtin, ReasoningBudget budget) {
        return builtin instanceof Regex ? new MeteredRegex(budget) : new Metered(builtin, budget);
    }

    /** Accounts for text that a rule builds. A rule that doubles its text would fill the heap in 30 steps. */
    static void chargeText(long chars, ReasoningBudget budget) {
        if (chars > TEXT_CHARS_MAX) {
            throw new InvalidArgument("reasoner", "a rule builds a term longer than " + TEXT_CHARS_MAX + " characters");
        }
        budget.charge(chars / CHARS_PER_FACT);
    }

    /** Names the rule and the values of its variables, by which the user finds the fact that it fails on. */
    private static InvalidArgument failure(RuleContext context, RuntimeException cause) {
        Rule rule = context.getRule();
        List<String> matched = new ArrayList<>();
        // The backward engine does not keep the values by variable.
        if (context.getEnv() instanceof BindingVector bindings) {
            Stream.of(bindings.getEnvironment())
                    .filter(Objects::nonNull)
                    .forEach(value -> matched.add(Warnings.shown(value.toString())));
        }
        return new InvalidArgument(
                "reasoner",
                (rule == null ? "a rule" : "rule " + rule.toShortString()) + " failed"
                        + (matched.isEmpty() ? "" : " on " + String.join(", ", matched)) + ": "
                        + Causes.describe(cause));
    }

    private static final class Metered extends BaseBuiltin {

        private final Builtin builtin;
        private final ReasoningBudget budget;
        private final boolean buildsText;

        Metered(Builtin builtin, ReasoningBudget budget) {
            this.builtin = builtin;
            this.budget = budget;
            this.buildsText = builtin.getName().endsWith("Concat");
        }

        @Override
        public String getName() {
            return builtin.getName();
        }

        @Override
        public int getArgLength() {
            return builtin.getArgLength();
        }

        @Override
        public boolean bodyCall(Node[] args, int length, RuleContext context) {
            budget.check();
            if (buildsText) {
                long chars = 0;
                for (int i = 0; i < length - 1; i++) {
                    Node part = getArg(i, args, context);
                    chars += (part.isLiteral() ? part.getLiteralLexicalForm() : part.toString()).length();
                }
                chargeText(chars, budget);
            }
            try {
                return builtin.bodyCall(args, length, context);
            } catch (ArithmeticException | IllegalArgumentException | JenaException e) {
                throw failure(context, e);
            }
        }

        @Override
        public void headAction(Node[] args, int length, RuleContext context) {
            budget.check();
            builtin.headAction(args, length, context);
        }
    }

    /** {@code regex(text, pattern, group...)} over text that ends a backtracking match at the time limit. */
    private static final class MeteredRegex extends Regex {

        private final ReasoningBudget budget;

        MeteredRegex(ReasoningBudget budget) {
            this.budget = budget;
        }

        @Override
        public boolean bodyCall(Node[] args, int length, RuleContext context) {
            if (length < 2) {
                throw new BuiltinException(this, context, "regex needs a text and a pattern");
            }
            Matcher matcher = Pattern.compile(getString(getArg(1, args, context), context))
                    .matcher(new MeteredText(getString(getArg(0, args, context), context), budget));
            boolean matches = matcher.matches();
            for (int group = 1; matches && group <= Math.min(length - 2, matcher.groupCount()); group++) {
                String text = matcher.group(group) == null ? "" : matcher.group(group);
                budget.charge(text.length() / CHARS_PER_FACT);
                matches = context.getEnv().bind(args[group + 1], NodeFactory.createLiteralString(text));
            }
            return matches;
        }
    }

    private record MeteredText(String text, ReasoningBudget budget) implements CharSequence {

        @Override
        public char charAt(int index) {
            budget.check();
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.substring(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
