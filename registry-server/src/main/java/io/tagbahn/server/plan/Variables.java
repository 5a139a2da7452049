// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.plan;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Docker's variables in the text of a topology. {@code ${NAME}} and its forms with a default are left for Docker to
 * substitute, and <code>$${</code> escapes them as in Compose. Any other dollar sign is text, as in a password.
 */
final class Variables {

    private static final Pattern START = Pattern.compile("\\$\\{[A-Za-z_][A-Za-z0-9_]*+(?:}|:?+[-?+])");
    private static final Pattern WITHOUT_BRACES = Pattern.compile("(?<![$\\w])\\$([A-Z_][A-Z0-9_]*+)\\b");

    private Variables() {}

    /** Returns the text as a stack file must have it. */
    static String escapeText(String text) {
        StringBuilder escaped = new StringBuilder();
        Matcher start = START.matcher(text);
        int at = 0;
        while (at < text.length()) {
            int variableEnd = start.region(at, text.length()).lookingAt() ? endOfBraces(text, at) : -1;
            if (variableEnd > 0) {
                escaped.append(text, at, variableEnd);
                at = variableEnd;
            } else if (text.charAt(at) == '$'
                    && start.region(at + 1, text.length()).lookingAt()) {
                escaped.append("$${");
                at += 3;
            } else {
                char c = text.charAt(at++);
                escaped.append(c).append(c == '$' ? "$" : "");
            }
        }
        return escaped.toString();
    }

    /** A default may hold further variables. Returns -1 if the braces are not closed on the line. */
    private static int endOfBraces(String text, int from) {
        int depth = 0;
        for (int at = from; at < text.length() && text.charAt(at) != '\n'; at++) {
            if (text.startsWith("${", at)) {
                depth++;
            } else if (text.charAt(at) == '}' && --depth == 0) {
                return at + 1;
            }
        }
        return -1;
    }

    /** Returns the name in the first {@code $NAME}, which Compose would substitute and a topology keeps as text. */
    static Optional<String> withoutBraces(String text) {
        return WITHOUT_BRACES.matcher(text).results().findFirst().map(found -> found.group(1));
    }
}
