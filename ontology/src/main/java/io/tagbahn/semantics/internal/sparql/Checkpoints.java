// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.jena.sparql.expr.ExprEvalException;

/**
 * Inserts checkpoints into a regular expression, so that its matcher can be aborted even while it reads no characters.
 *
 * <p>A checkpoint is an empty lookahead. It always matches, and it makes a matcher with transparent bounds call
 * {@link MeteredText#length}. One is inserted wherever the matcher continues after a choice: at the start of a group or
 * alternative, and after a quantifier. Syntax that could hide such a position is rejected.
 */
final class Checkpoints {

    private static final String CHECKPOINT = "(?=)";

    private static final String ESCAPE = "\\\\(?:[pPx]\\{[\\w=-]+\\}|[^Qc])";
    private static final String CLASS = "\\[\\^?+(?:" + ESCAPE + "|[^\\[\\]\\\\])++\\]";
    private static final String FLAGS = "\\(\\?[idmsuU-]*\\)";
    private static final String PLAIN = "[^\\\\\\[(|?*+{]";
    private static final String GROUP = "\\((?:\\?(?:[idmsuU-]*:|<?[=!]|>|<\\w+>)|(?!\\?))";
    private static final String REPETITION = "(?:[?*+]|\\{\\d+(?:,\\d*)?\\})[?+]?";

    private static final Pattern TOKEN =
            Pattern.compile(String.join("|", ESCAPE, CLASS, FLAGS, PLAIN, "(\\||" + GROUP + "|" + REPETITION + ")"));
    private static final Pattern SPACE = Pattern.compile("(" + ESCAPE + "|" + CLASS + ")|[ \\t\\r\\n]");

    private Checkpoints() {}

    /** Removes whitespace as the {@code x} flag requires (XPath Functions and Operators, 7.6.1.1). */
    static String withoutSpace(String pattern) {
        return SPACE.matcher(pattern).replaceAll("$1");
    }

    /** Adds checkpoints to a valid pattern. The result matches the same input and has the same groups. */
    static String into(String pattern) {
        StringBuilder checked = new StringBuilder();
        Matcher token = TOKEN.matcher(pattern);
        for (int at = 0; at < pattern.length(); at = token.end()) {
            if (!token.region(at, pattern.length()).lookingAt()) {
                throw new ExprEvalException("unsupported regular expression syntax at index " + at);
            }
            checked.append(token.group());
            if (token.group(1) != null) {
                checked.append(CHECKPOINT);
            }
        }
        return checked.toString();
    }
}
