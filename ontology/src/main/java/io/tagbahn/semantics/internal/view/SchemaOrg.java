// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.view;

import io.tagbahn.semantics.internal.description.Facts;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.datatypes.xsd.XSDDatatype;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;

/** The peculiarities of schema.org: it publishes each term with two schemes, and has datatypes of its own for dates. */
public final class SchemaOrg {

    private static final Set<String> DATES = Stream.of("http://schema.org/Date", "http://schema.org/DateTime")
            .flatMap(type -> Facts.withBothSchemes(type).stream())
            .collect(Collectors.toSet());

    /** ISO 8601 lets a time end with its minutes, but XML Schema does not. */
    private static final Pattern TIME_WITHOUT_SECONDS = Pattern.compile("T\\d\\d:\\d\\d(?!:)");

    private SchemaOrg() {}

    /** Returns a term with both schemes, {@code http} first, or any other term alone. */
    public static List<Node> spellingsOf(Node term) {
        return isTerm(term)
                ? Facts.withBothSchemes(term.getURI()).stream()
                        .map(NodeFactory::createURI)
                        .toList()
                : List.of(term);
    }

    static boolean isTerm(Node term) {
        return term.isURI() && Facts.isOfSchemaOrg(term.getURI());
    }

    /** Returns a date of schema.org as one that SPARQL can compare, and any other term as it is. */
    public static Node withStandardDate(Node term) {
        if (!term.isLiteral() || !DATES.contains(term.getLiteralDatatypeURI())) {
            return term;
        }
        String text = TIME_WITHOUT_SECONDS.matcher(term.getLiteralLexicalForm()).replaceFirst("$0:00");
        return Stream.of(XSDDatatype.XSDdate, XSDDatatype.XSDdateTime)
                .filter(type -> type.isValid(text))
                .map(type -> NodeFactory.createLiteralDT(text, type))
                .findFirst()
                .orElse(term);
    }
}
