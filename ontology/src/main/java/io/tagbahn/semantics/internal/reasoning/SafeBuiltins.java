// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import io.tagbahn.semantics.OntologyLimits;
import io.tagbahn.semantics.internal.description.DescriptionText;
import io.tagbahn.semantics.internal.local.FactGroups;
import io.tagbahn.semantics.internal.syntax.Warnings;
import io.tagbahn.text.Causes;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.reasoner.rulesys.Builtin;
import org.apache.jena.reasoner.rulesys.BuiltinException;
import org.apache.jena.reasoner.rulesys.Rule;
import org.apache.jena.reasoner.rulesys.RuleContext;
import org.apache.jena.reasoner.rulesys.builtins.BaseBuiltin;
import org.apache.jena.reasoner.rulesys.builtins.Print;
import org.apache.jena.reasoner.rulesys.builtins.Regex;
import org.apache.jena.reasoner.rulesys.impl.BindingVector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the builtins of one run within its limits. A builtin that fails on a value fails only that match. */
final class SafeBuiltins {

    private static final Logger log = LoggerFactory.getLogger(ReasonerSetup.LOGGER);

    private static final int TEXT_CHARS_MAX = OntologyLimits.IRI_CHARS_MAX;
    private static final int DIAGNOSTICS_MAX = 5;
    static final int CHARS_PER_FACT = 100;

    private final ReasoningBudget budget;

    /** The first failure of each call in a rule. */
    private final Map<Builtin, String> failures = new LinkedHashMap<>();

    private final Set<String> failedDescriptions = new HashSet<>();
    private Optional<String> failedBackwardRule = Optional.empty();

    SafeBuiltins(ReasoningBudget budget) {
        this.budget = budget;
    }

    /** @param rule the rule that calls the builtin */
    Builtin metered(Builtin builtin, Rule rule) {
        // The classes are compared exactly, because an application may have extended them.
        if (builtin.getClass() == Regex.class) {
            return new Metered(new MeteredRegex(budget), rule);
        }
        return new Metered(builtin.getClass() == Print.class ? new LoggedPrint() : builtin, rule);
    }

    /** Returns messages that name the rules whose builtins have failed, and the values on which they failed. */
    List<String> diagnostics() {
        return List.copyOf(failures.values());
    }

    /** Returns the descriptions on whose values a builtin of a forward rule has failed. */
    Set<String> failedDescriptions() {
        return failedDescriptions;
    }

    /** Returns a backward rule in which a builtin has failed. Jena does not tell on which description. */
    Optional<String> failedBackwardRule() {
        return failedBackwardRule;
    }

    private static String shown(Stream<Node> values) {
        return values.filter(Objects::nonNull)
                .map(value -> value.isURI() ? "<" + value.getURI() + ">" : value.toString())
                .map(value -> Warnings.shown(DescriptionText.withOriginalNames(value)))
                .collect(Collectors.joining(", "));
    }

    private static String arguments(Node[] args, int length, RuleContext context) {
        return shown(Arrays.stream(args, 0, length).map(context.getEnv()::getGroundVersion));
    }

    private final class Metered extends BaseBuiltin {

        private final Builtin builtin;
        private final Rule rule;
        private final boolean buildsText;

        Metered(Builtin builtin, Rule rule) {
            this.builtin = builtin;
            this.rule = rule;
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
        public boolean isSafe() {
            return builtin.isSafe();
        }

        @Override
        public boolean isMonotonic() {
            return builtin.isMonotonic();
        }

        @Override
        public boolean bodyCall(Node[] args, int length, RuleContext context) {
            budget.check();
            try {
                if (buildsText) {
                    chargeText(args, length, context);
                }
                return builtin.bodyCall(args, length, context);
            } catch (RuntimeException | StackOverflowError e) {
                noteFailure(args, length, context, e);
                return false;
            }
        }

        @Override
        public void headAction(Node[] args, int length, RuleContext context) {
            budget.check();
            try {
                builtin.headAction(args, length, context);
            } catch (RuntimeException | StackOverflowError e) {
                noteFailure(args, length, context, e);
            }
        }

        /** A rule that doubles its text would fill the heap in 30 steps. */
        private void chargeText(Node[] args, int length, RuleContext context) {
            long chars = 0;
            for (int i = 0; i < length - 1; i++) {
                Node part = getArg(i, args, context);
                chars += (part.isLiteral() ? part.getLiteralLexicalForm() : part.toString()).length();
            }
            if (chars > TEXT_CHARS_MAX) {
                throw new IllegalArgumentException("the result is longer than " + TEXT_CHARS_MAX + " characters");
            }
            budget.charge(chars / CHARS_PER_FACT);
        }

        private void noteFailure(Node[] args, int length, RuleContext context, Throwable cause) {
            budget.check(); // a limit that the builtin has reached still ends the run
            if (context.getEnv() instanceof BindingVector values) {
                Stream.of(values.getEnvironment())
                        .filter(Objects::nonNull)
                        .forEach(value -> FactGroups.ownerOf(value).ifPresent(failedDescriptions::add));
            } else if (failedBackwardRule.isEmpty()) {
                failedBackwardRule = Optional.of(rule.toShortString());
            }
            if (failures.size() == DIAGNOSTICS_MAX || failures.containsKey(this)) {
                return;
            }
            // Jena follows a list without checking its cells.
            boolean isBadList = getName().startsWith("list")
                    && (cause instanceof NullPointerException || cause instanceof StackOverflowError);
            // The backward engine does not keep the values by variable.
            String match = context.getEnv() instanceof BindingVector bindings
                    ? shown(Stream.of(bindings.getEnvironment()))
                    : "a value";
            failures.put(
                    this,
                    "rule " + Warnings.shown(rule.toShortString()) + " does not match " + match + ", because "
                            + getName() + "("
                            + arguments(args, length, context) + ") failed: "
                            + (isBadList
                                    ? "not a well-formed list; only a description or an ontology can state one"
                                    : Warnings.shown(Causes.describe(cause))));
        }
    }

    /** Writes to the log, because standard output belongs to the application. */
    private static final class LoggedPrint extends Print {

        @Override
        public void print(Node[] args, int length, RuleContext context) {
            log.info("a rule prints: {}", arguments(args, length, context));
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
