// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.Instance;
import io.tagbahn.model.Statement;
import io.tagbahn.model.StoreKeys;
import java.util.List;
import java.util.Optional;

/** Reads the terms of a statement from a stored entry. A canonical spelling needs no parser, because IRIs contain no angle brackets. */
public final class StatementText {

    private static final String TYPE_INFIX = "> " + Statement.RDF_TYPE.ntriples() + " <";

    private StatementText() {}

    /** Returns where the text begins in each of an instance's entries, after the prefix of the namespace. */
    static int start(Instance stored) {
        String key = stored.id().value();
        return key.length() - StoreKeys.plain(key).length();
    }

    public static boolean isStatement(String entry, int start) {
        return entry.startsWith("<", start);
    }

    /** Returns C if the statement is {@code S a C}. */
    static Optional<String> classOf(String statement, int start) {
        int subjectEnd = statement.indexOf('>', start);
        return statement.startsWith(TYPE_INFIX, subjectEnd) && statement.endsWith(">")
                ? Optional.of(statement.substring(subjectEnd + TYPE_INFIX.length(), statement.length() - 1))
                : Optional.empty();
    }

    /** Returns the IRIs in a statement that has no prefix of a namespace. */
    public static List<String> irisOf(String statement) {
        List<String> terms = termsOf(statement, 0);
        return terms.getLast().startsWith("\"") ? terms.subList(0, 2) : terms;
    }

    /** Returns the three terms. An IRI has no angle brackets, and a literal is in N-Triples syntax. */
    static List<String> termsOf(String statement, int start) {
        int subjectEnd = statement.indexOf('>', start);
        int predicateEnd = statement.indexOf('>', subjectEnd + 1);
        int objectStart = predicateEnd + "> ".length();
        return List.of(
                statement.substring(start + 1, subjectEnd),
                statement.substring(subjectEnd + "> <".length(), predicateEnd),
                statement.charAt(objectStart) == '<'
                        ? statement.substring(objectStart + 1, statement.length() - 1)
                        : statement.substring(objectStart));
    }
}
