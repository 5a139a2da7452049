// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.query;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Literal;
import io.tagbahn.model.Term;
import io.tagbahn.semantics.internal.description.Facts;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.jena.graph.Node;
import org.apache.jena.rdf.model.RDFNode;
import org.apache.jena.riot.system.ErrorHandlerFactory;
import org.apache.jena.riot.system.PrefixMapFactory;
import org.apache.jena.riot.tokens.Tokenizer;
import org.apache.jena.riot.tokens.TokenizerText;
import org.apache.jena.shared.PrefixMapping;

/** Converts the values of a selector's variables to RDF terms. */
public final class BoundValues {

    private static final Map<Class<?>, String> XSD_TYPES = Map.of(
            String.class,
            "string",
            Boolean.class,
            "boolean",
            Integer.class,
            "integer",
            Long.class,
            "integer",
            Short.class,
            "integer",
            BigInteger.class,
            "integer",
            Double.class,
            "double",
            Float.class,
            "float",
            Instant.class,
            "dateTime",
            LocalDate.class,
            "date");

    private static final Map<Class<?>, Iri> DATATYPES = XSD_TYPES.entrySet().stream()
            .collect(Collectors.toMap(Map.Entry::getKey, type -> new Iri(Facts.XSD + type.getValue())));

    /** An IRI in angle brackets, or a prefixed name, number, boolean or language tag. */
    private static final String UNQUOTED = "(?:<[^>]*+>|(?:[^\\s#<'\"\\\\]|\\\\.)++)";

    private static final String QUOTED = "(?<quote>'''|\"\"\"|'|\")(?:\\\\.|(?!\\k<quote>).)*+\\k<quote>";

    /** Excludes comments and surrounding white space, which the tokenizer would skip. The tokenizer checks the rest. */
    private static final Pattern ONE_TERM =
            Pattern.compile(UNQUOTED + "|" + QUOTED + "(?:\\s*+(?:@|\\^\\^\\s*+)" + UNQUOTED + ")?", Pattern.DOTALL);

    private BoundValues() {}

    /** @throws InvalidArgument if no IRI or literal stands for the value */
    public static Term toTerm(Object value) {
        if (value instanceof Term term) {
            return term;
        } else if (value instanceof RDFNode node) {
            return toTerm(node.asNode());
        } else if (value instanceof URI || (value instanceof Node node && node.isURI())) {
            return new Iri(value.toString());
        } else if (value instanceof Node node && node.isLiteral()) {
            return new Literal(
                    node.getLiteralLexicalForm(),
                    new Iri(node.getLiteralDatatypeURI()),
                    Optional.of(node.getLiteralLanguage()).filter(language -> !language.isEmpty()));
        } else if (value instanceof BigDecimal decimal) {
            return Literal.of(decimal.toPlainString(), new Iri(Facts.XSD + "decimal"));
        }
        Iri type = DATATYPES.get(value.getClass());
        if (type == null) {
            throw new InvalidArgument(
                    "value",
                    "a " + value.getClass().getSimpleName() + " is not an IRI or a literal; pass an Iri or a Literal");
        }
        return Literal.of(value.toString(), type);
    }

    static Term parse(String turtle, PrefixMapping prefixes) {
        Node node;
        try {
            Tokenizer tokens = TokenizerText.create()
                    .fromString(turtle)
                    .errorHandler(ErrorHandlerFactory.errorHandlerExceptions())
                    .build();
            node = tokens.hasNext() ? tokens.next().asNode(PrefixMapFactory.create(prefixes)) : null;
            node = tokens.hasNext() ? null : node;
        } catch (RuntimeException e) {
            node = null; // the advice below helps more than the tokenizer's message
        }
        if (node == null
                || !(node.isURI() || node.isLiteral())
                || !ONE_TERM.matcher(turtle).matches()) {
            throw new InvalidArgument(
                    "value",
                    "the value is not one Turtle term; write a number, true, false, \"text\" in quotes,"
                            + " an <IRI>, or a name with a prefix that the query declares,"
                            + " without a # comment or space around it");
        }
        return toTerm(node);
    }
}
