// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Rewords the SPARQL parser's errors, which list grammar tokens and name Java classes. */
final class QueryErrors {

    private static final int SHOWN_CHARS_MAX = 40;

    private static final Pattern POSITION = Pattern.compile("[Ll]ine (\\d+), column (\\d+)");

    /** The parser prints the kind of the token, then its text. */
    private static final Pattern TOKEN = Pattern.compile("^Encountered \" \\S+ \"(.*?) \"\" at line");

    private static final Pattern PREFIX = Pattern.compile("Unresolved prefixed name: (([^:\\s]*:)\\S*)");

    private static final Set<String> UPDATES =
            Set.of("INSERT", "DELETE", "LOAD", "CLEAR", "CREATE", "DROP", "COPY", "MOVE", "ADD", "WITH");

    private QueryErrors() {}

    /** Returns the reason for the user, which starts with the line and column if they are known. */
    static String describe(RuntimeException error) {
        String message = String.valueOf(error.getMessage()).strip().replaceAll("\\s+", " ");
        Matcher position = POSITION.matcher(message);
        String where = position.find() ? "line " + position.group(1) + ", column " + position.group(2) + ": " : "";
        return where + (error.getMessage() == null ? "is not a valid SPARQL 1.1 query" : reason(message));
    }

    private static String reason(String message) {
        Matcher token = TOKEN.matcher(message);
        Matcher prefix = PREFIX.matcher(message);
        if (token.find()) {
            String text = token.group(1);
            return "unexpected '" + text.substring(0, Math.min(text.length(), SHOWN_CHARS_MAX)) + "'"
                    + (UPDATES.contains(text.split(" ", 2)[0].toUpperCase(Locale.ROOT))
                            ? "; SPARQL is read-only here"
                            : "");
        } else if (message.startsWith("Encountered \"<EOF>\"")) {
            return "the query is incomplete; check that every bracket is closed";
        } else if (message.startsWith("Encountered") || message.startsWith("Lexical error")) {
            return "unknown word, or a string or an IRI that is not closed";
        } else if (prefix.find()) {
            return "the prefix of " + prefix.group(1) + " is not declared; add PREFIX " + prefix.group(2) + " <IRI>";
        } else if (message.toLowerCase(Locale.ROOT).contains("pattern exception")) {
            return "invalid regular expression";
        }
        // The remaining messages state a rule of SPARQL, such as that a selected variable must be grouped.
        return message.replaceFirst("^\\[?[Ll]ine:? \\d+, col(umn|:) \\d+ ?[]:] ?", "")
                .replaceAll("[\\w.]*(Exception|Error): ", "");
    }
}
