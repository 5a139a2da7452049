// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.cache;

import io.tagbahn.client.ProviderRow;
import io.tagbahn.client.SemanticMatch;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Literal;
import io.tagbahn.model.Term;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Keeps the row of a match in the cache file, as comments at the end of its explanation. The format thus needs no further field. */
final class SavedRows {

    /** A comment continues with the variable, the datatype, the language and the text, separated by spaces. An IRI has no datatype. */
    private static final String MARK = "# row ";

    private SavedRows() {}

    static List<String> explanationWithRow(SemanticMatch match) {
        List<String> lines = new ArrayList<>(match.explanation());
        match.row().storable().forEach((variable, term) -> lines.add(MARK + variable + " " + format(term)));
        return lines;
    }

    private static String format(Term term) {
        return switch (term) {
            case Iri iri -> "  " + iri.value();
            case Literal literal ->
                literal.datatype().value() + " " + literal.language().orElse("") + " " + literal.lexical();
        };
    }

    /** Moves the row out of the explanation of a match that was read. */
    static SemanticMatch restore(SemanticMatch saved) {
        List<String> explanation = new ArrayList<>();
        Map<String, Term> row = new LinkedHashMap<>();
        for (String line : saved.explanation()) {
            if (line.startsWith(MARK)) {
                String[] parts = line.substring(MARK.length()).split(" ", 4);
                Optional<String> language = Optional.of(parts[2]).filter(tag -> !tag.isEmpty());
                row.put(
                        parts[0],
                        parts[1].isEmpty() ? new Iri(parts[3]) : new Literal(parts[3], new Iri(parts[1]), language));
            } else {
                explanation.add(line);
            }
        }
        return new SemanticMatch(
                saved.tag(), saved.degree(), saved.distance(), explanation, saved.instances(), ProviderRow.of(row));
    }
}
