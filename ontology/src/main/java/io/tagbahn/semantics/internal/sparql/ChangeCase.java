// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import java.util.Locale;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprFunction1;
import org.apache.jena.sparql.expr.NodeValue;

/** {@code LCASE} and {@code UCASE}. Jena's use the default locale, which an embedded node does not choose. */
final class ChangeCase extends ExprFunction1 {

    private final boolean isUpper;

    ChangeCase(Expr argument, boolean isUpper) {
        super(argument, isUpper ? "ucase" : "lcase");
        this.isUpper = isUpper;
    }

    @Override
    public NodeValue eval(NodeValue value) {
        Node literal = BoundedFunctions.literal(value);
        String text = literal.getLiteralLexicalForm();
        return NodeValue.makeNode(NodeFactory.createLiteralDirLang(
                isUpper ? text.toUpperCase(Locale.ROOT) : text.toLowerCase(Locale.ROOT),
                literal.getLiteralLanguage(),
                literal.getLiteralBaseDirection()));
    }

    @Override
    public Expr copy(Expr argument) {
        return new ChangeCase(argument, isUpper);
    }
}
