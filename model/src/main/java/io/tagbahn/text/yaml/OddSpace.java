// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text.yaml;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.error.Mark;

/**
 * A character that looks like a space, or like nothing, where YAML's syntax would have a space. Text that is copied from
 * a web page or a chat often has no-break spaces, which YAML reads as letters.
 */
record OddSpace(int line, char character) {

    private static final String ODD = "([\\p{Zs}\\u200B\\uFEFF&&[^ ]])";
    private static final Pattern MISPLACED =
            Pattern.compile("(?m)(?:^[ \\t]*+-?|[:\\]}\"'])" + ODD + "|" + ODD + "[ \\t]*+(?:[#\\[{]|$)");

    /** Returns the first one from a mark up to an index. */
    static Optional<OddSpace> find(String text, Mark start, int end) {
        int from = start.getIndex();
        if (text.substring(from, end).chars().allMatch(c -> c <= '~')) {
            return Optional.empty();
        }
        Matcher match = MISPLACED.matcher(text).region(from, end);
        if (!match.find()) {
            return Optional.empty();
        }
        int at = Math.max(match.start(1), match.start(2));
        long lines = text.substring(from, at).chars().filter(c -> c == '\n').count();
        return Optional.of(new OddSpace(start.getLine() + 1 + (int) lines, text.charAt(at)));
    }

    String reason() {
        return "YAML reads the %s (U+%04X) on this line as a letter; replace it with an ordinary space, or remove it"
                .formatted(Character.getName(character).toLowerCase(Locale.ROOT), (int) character);
    }
}
