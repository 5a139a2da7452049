// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.description;

import io.tagbahn.model.InvalidArgument;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The triple patterns without which a selector has no row, as a caller reports them. The registry matches them against
 * the stated facts to find out whether a change removes a fact that a selected provider needs.
 *
 * <p>A pattern is three terms with a space between them. A term is an IRI in angle brackets, {@code ?provider}, or a
 * numbered variable. Any value will do for {@code ?1}. {@code $1} stands for a value that the query tests, for a
 * literal, or for a hidden value.
 *
 * @param alternatives a row matches all patterns of at least one of these; none if they are unknown
 * @param isComplete false if a row may need further statements, as for a rule or a path of any length
 */
public record ReportedPatterns(List<List<String>> alternatives, boolean isComplete) {

    public static final String PROVIDER = "?provider";

    /** The most alternatives and patterns together. */
    private static final int ENTRIES_MAX = 100;

    private static final int BYTES_MAX = 4 << 10;

    private static final String IRI = "<[^<> ]++>";
    private static final String END = "(?:" + IRI + "|\\?provider|[?$]\\d++)";
    private static final Pattern SYNTAX = Pattern.compile(END + " " + IRI + " " + END);

    /** Declared after the constants that its constructor needs. */
    public static final ReportedPatterns UNKNOWN = new ReportedPatterns(List.of(), false);

    public ReportedPatterns {
        if (!isValid(alternatives)) {
            throw new InvalidArgument(
                    "patterns",
                    "must be at most " + ENTRIES_MAX
                            + " lists and patterns such as '?provider <urn:fee> $1', of at most " + BYTES_MAX
                            + " bytes");
        }
        alternatives = alternatives.stream().map(List::copyOf).toList();
        isComplete = isComplete && !alternatives.isEmpty();
    }

    /** Returns {@link #UNKNOWN} if a report cannot hold the patterns. */
    public static ReportedPatterns ofAtMost(List<List<String>> alternatives, boolean isComplete) {
        return isValid(alternatives) ? new ReportedPatterns(alternatives, isComplete) : UNKNOWN;
    }

    private static boolean isValid(List<List<String>> alternatives) {
        List<String> patterns = alternatives.stream().flatMap(List::stream).toList();
        return alternatives.size() + patterns.size() <= ENTRIES_MAX
                && String.join("", patterns).getBytes(StandardCharsets.UTF_8).length <= BYTES_MAX
                && patterns.stream().allMatch(SYNTAX.asMatchPredicate());
    }

    /** Returns the IRIs in the patterns. */
    public Stream<String> iris() {
        return alternatives.stream()
                .flatMap(List::stream)
                .flatMap(pattern -> Stream.of(pattern.split(" ", -1)))
                .filter(term -> term.startsWith("<"))
                .map(term -> term.substring(1, term.length() - 1));
    }
}
