// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.view;

import io.tagbahn.annotation.Internal;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.jena.datatypes.xsd.XSDDatatype;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;

/**
 * The peculiarities of schema.org: it publishes each term with two schemes, and has datatypes of its own for dates.
 *
 * @hidden
 */
@Internal
public final class SchemaOrg {

    private static final String HTTP = "http://schema.org/";
    private static final String HTTPS = "https://schema.org/";
    private static final Set<String> DATES = Set.of(HTTP + "Date", HTTP + "DateTime", HTTPS + "Date", HTTPS + "DateTime");

    private SchemaOrg() {}

    /** Returns a term with both schemes, {@code http} first, or any other term alone. */
    public static List<Node> spellingsOf(Node term) {
        if (!isTerm(term)) {
            return List.of(term);
        }
        String name = term.getURI().substring(term.getURI().startsWith(HTTP) ? HTTP.length() : HTTPS.length());
        return List.of(NodeFactory.createURI(HTTP + name), NodeFactory.createURI(HTTPS + name));
    }

    static boolean isTerm(Node term) {
        return term.isURI() && (term.getURI().startsWith(HTTP) || term.getURI().startsWith(HTTPS));
    }

    /** Returns a date of schema.org as one that SPARQL can compare, and any other term as it is. */
    public static Node withStandardDate(Node term) {
        if (!term.isLiteral() || !DATES.contains(term.getLiteralDatatypeURI())) {
            return term;
        }
        return Stream.of(XSDDatatype.XSDdate, XSDDatatype.XSDdateTime)
                .filter(type -> type.isValid(term.getLiteralLexicalForm()))
                .map(type -> NodeFactory.createLiteralDT(term.getLiteralLexicalForm(), type))
                .findFirst()
                .orElse(term);
    }
}
