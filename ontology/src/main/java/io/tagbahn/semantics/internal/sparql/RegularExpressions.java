// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.apache.jena.sparql.expr.ExprEvalException;

/**
 * Compiles and caches the regular expressions of one query. Rejects patterns that could run for long without reading
 * the input.
 */
public final class RegularExpressions {

    private static final int PATTERN_CHARS_MAX = 1_000;
    /** Limit on the product of all counted quantifiers, because nested ones can loop without reading a character. */
    private static final long REPETITIONS_MAX = 10_000;

    private static final int PATTERNS_MAX = 1_000;

    private static final Pattern COUNTED = Pattern.compile("\\{\\s*(\\d+)\\s*(?:,\\s*(\\d*)\\s*)?\\}");

    private final Budget budget;
    private final Map<String, Pattern> compiled = new HashMap<>();

    RegularExpressions(Budget budget) {
        this.budget = budget;
    }

    /** Returns a matcher that aborts when the query's budget is exhausted. */
    Matcher matcher(String pattern, String flags, String text) {
        String key = flags + "/" + pattern;
        Pattern known = compiled.get(key);
        if (known == null) {
            known = compile(pattern, flags);
            if (compiled.size() < PATTERNS_MAX) {
                compiled.put(key, known);
            }
        }
        return matcher(known, text, budget);
    }

    /** @param pattern a result of {@link #compile} */
    public static Matcher matcher(Pattern pattern, String text, Budget budget) {
        return pattern.matcher(new MeteredText(text, budget)).useTransparentBounds(true); // required by Checkpoints
    }

    /** @throws ExprEvalException if the pattern is invalid or exceeds a limit */
    public static Pattern compile(String pattern, String flags) {
        if (pattern.length() > PATTERN_CHARS_MAX) {
            throw new ExprEvalException("regular expression exceeds " + PATTERN_CHARS_MAX + " characters");
        }
        int mask = mask(flags);
        if ((mask & Pattern.LITERAL) != 0) {
            return Pattern.compile(pattern, mask);
        }
        String bare = flags.contains("x") ? Checkpoints.withoutSpace(pattern) : pattern;
        checkRepetitions(bare);
        try {
            // Validate the original first: a checkpoint would give a dangling * something to repeat.
            Pattern valid = Pattern.compile(bare, mask);
            return Pattern.compile(Checkpoints.into(valid.pattern()), mask);
        } catch (PatternSyntaxException e) {
            throw new ExprEvalException("invalid regular expression: " + e.getDescription(), e);
        }
    }

    private static int mask(String flags) {
        int mask = 0;
        for (int i = 0; i < flags.length(); i++) {
            mask |= switch (flags.charAt(i)) {
                case 'i' -> Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE;
                case 'm' -> Pattern.MULTILINE;
                case 's' -> Pattern.DOTALL;
                case 'x' -> 0; // applied before compiling
                case 'q' -> Pattern.LITERAL;
                default -> throw new ExprEvalException("unknown regular expression flag: " + flags.charAt(i));
            };
        }
        return mask;
    }

    private static void checkRepetitions(String pattern) {
        long product = 1;
        Matcher counted = COUNTED.matcher(pattern);
        while (counted.find()) {
            String max = counted.group(2) == null || counted.group(2).isEmpty() ? counted.group(1) : counted.group(2);
            long count = max.length() > 9 ? Long.MAX_VALUE : Long.parseLong(max);
            product = count > REPETITIONS_MAX ? count : product * Math.max(1, count);
            if (product > REPETITIONS_MAX) {
                throw new ExprEvalException(
                        "product of the repetition counts in a regular expression exceeds " + REPETITIONS_MAX);
            }
        }
    }
}
