// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.jena.sparql.expr.ExprEvalException;

/**
 * The places in a regular expression at which its matcher can be stopped though it reads no character.
 *
 * <p>A checkpoint is an empty look-ahead. It always matches, and a matcher with transparent bounds asks the
 * {@link MeteredText} text for its length there. One stands wherever a matcher goes on after a choice: at the start of a
 * group or an alternative, and after a repetition. Syntax that could hide such a place is refused.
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

    /** What the flag {@code x} makes of an expression (XPath Functions and Operators, 7.6.1.1). */
    static String withoutSpace(String pattern) {
        return SPACE.matcher(pattern).replaceAll("$1");
    }

    /** An expression with checkpoints that matches the same as a valid one, with the same groups. */
    static String into(String pattern) {
        StringBuilder checked = new StringBuilder();
        Matcher token = TOKEN.matcher(pattern);
        for (int at = 0; at < pattern.length(); at = token.end()) {
            if (!token.region(at, pattern.length()).lookingAt()) {
                throw new ExprEvalException("a regular expression with syntax that is not offered, at " + at);
            }
            checked.append(token.group());
            if (token.group(1) != null) {
                checked.append(CHECKPOINT);
            }
        }
        return checked.toString();
    }
}
