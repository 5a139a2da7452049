// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text;

import io.tagbahn.annotation.Internal;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Recognises several names that were written as one value, such as {@code deprecated, beta}. A name may contain commas,
 * so such a value is never split silently.
 *
 * @hidden
 */
@Internal
public final class JoinedNames {

    private static final Pattern SEPARATOR = Pattern.compile("[,;]");
    private static final int SHOWN_MAX = 5;
    private static final int CHARS_MAX = 1 << 16;

    private JoinedNames() {}

    /**
     * Returns the names between the commas or semicolons of a value. The result is empty if there are none of these, or
     * if they probably belong to the value: a statement, one URL, or one {@code key=a,b}.
     */
    public static List<String> split(String value) {
        if (value.length() > CHARS_MAX
                || (value.indexOf(',') < 0 && value.indexOf(';') < 0)
                || value.startsWith("<")
                || value.startsWith("* ")
                || value.contains("\"")) {
            return List.of();
        }
        List<String> names = Arrays.stream(SEPARATOR.split(value))
                .map(Line::strip)
                .filter(name -> !name.isEmpty())
                .toList();
        boolean isOne = hasOnlyInFirst(names, "=") || (hasOnlyInFirst(names, "://") && !value.contains(" "));
        return isOne ? List.of() : names;
    }

    private static boolean hasOnlyInFirst(List<String> names, String marker) {
        return names.size() > 1
                && names.get(0).contains(marker)
                && names.stream().skip(1).noneMatch(name -> name.contains(marker));
    }

    /**
     * Returns a warning if the value of a repeatable option or parameter looks like several values.
     *
     * @param written returns the option or parameter with a value, such as {@code --not beta}
     * @param separator what stands between two of those
     */
    public static Optional<String> warning(String value, UnaryOperator<String> written, String separator) {
        List<String> names = split(value);
        return names.size() < 2
                ? Optional.empty()
                : Optional.of("'" + value + "' is read as one value; for several, write "
                        + example(names, written, separator));
    }

    /** Joins the first few names for a message. */
    public static String example(List<String> names, UnaryOperator<String> written, String separator) {
        return names.stream().limit(SHOWN_MAX).map(written).collect(Collectors.joining(separator))
                + (names.size() > SHOWN_MAX ? separator + "..." : "");
    }
}
