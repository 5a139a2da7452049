// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.graph.Triple;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.engine.binding.BindingBuilder;

/**
 * Keeps users' text from breaking a result or being executed by its reader. JSON, Turtle and N-Triples can carry any
 * text, so their terms stay exact.
 */
final class SafeTerms {

    private static final int REPLACEMENT = 0xFFFD;
    private static final Pattern FORMULA = Pattern.compile("[\\t\\r]|\\s*+[=+@-]");
    private static final Pattern NUMBER = Pattern.compile("[+-]?+(\\d++\\.?+\\d*+|\\.\\d++)([eE][+-]?+\\d++)?+");

    private SafeTerms() {}

    static Binding of(Binding row, ResultFormat format) {
        BindingBuilder safe = Binding.builder();
        row.forEach((variable, term) -> safe.add(variable, of(term, format)));
        return safe.build();
    }

    static Triple of(Triple triple, ResultFormat format) {
        return Triple.create(
                of(triple.getSubject(), format), of(triple.getPredicate(), format), of(triple.getObject(), format));
    }

    private static Node of(Node term, ResultFormat format) {
        if (!term.isURI() && !term.isLiteral()) {
            return term;
        }
        String text = term.isURI() ? term.getURI() : term.getLiteralLexicalForm();
        String safe = switch (format) {
            case XML, RDF_XML -> replaced(text, SafeTerms::isForbiddenInXml);
            case CSV, TSV -> withoutFormula(replaced(text, c -> Character.isISOControl(c) && !isWhitespace(c)));
            case JSON, TURTLE, N_TRIPLES -> text;
        };
        if (safe.equals(text)) {
            return term;
        }
        return term.isURI()
                ? NodeFactory.createURI(safe)
                : NodeFactory.createLiteral(
                        safe, term.getLiteralLanguage(), term.getLiteralBaseDirection(), term.getLiteralDatatype());
    }

    /** XML 1.0 cannot carry these even as character references. */
    private static boolean isForbiddenInXml(int c) {
        return (c < ' ' && !isWhitespace(c))
                || c == 0xFFFE
                || c == 0xFFFF
                || Character.getType(c) == Character.SURROGATE;
    }

    private static boolean isWhitespace(int c) {
        return c == '\t' || c == '\n' || c == '\r';
    }

    private static String replaced(String text, IntPredicate unsafe) {
        if (text.codePoints().noneMatch(unsafe)) {
            return text;
        }
        StringBuilder safe = new StringBuilder(text.length());
        text.codePoints().forEach(c -> safe.appendCodePoint(unsafe.test(c) ? REPLACEMENT : c));
        return safe.toString();
    }

    /** Spreadsheets evaluate a cell that starts like a formula, even in quotes, unless an apostrophe comes first. */
    private static String withoutFormula(String text) {
        return FORMULA.matcher(text).lookingAt() && !NUMBER.matcher(text).matches() ? "'" + text : text;
    }
}
