// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.graph.Node;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprTransformCopy;
import org.apache.jena.sparql.expr.ExprVar;
import org.apache.jena.sparql.expr.NodeValue;
import org.apache.jena.sparql.expr.nodevalue.NodeValueNode;
import org.apache.jena.sparql.expr.nodevalue.NodeValueString;
import org.apache.jena.sparql.function.FunctionEnv;
import org.apache.jena.vocabulary.XSD;

/**
 * Makes expressions treat a literal such as {@code "de"^^xsd:language} as a string, as patterns do. ARQ knows no value
 * for most types that are derived from {@code xsd:string}, so a filter would drop such a literal.
 */
public class StringValues extends ExprTransformCopy {

    private static final Set<String> DERIVED_TYPES = Stream.of(
                    "token", "language", "NMTOKEN", "Name", "NCName", "ID", "IDREF", "ENTITY")
            .map(name -> XSD.NS + name)
            .collect(Collectors.toUnmodifiableSet());

    /** Returns the value of a term. Use it instead of {@link NodeValue#makeNode(Node)}. */
    public static NodeValue parse(Node term) {
        return corrected(NodeValue.makeNode(term));
    }

    static NodeValue corrected(NodeValue value) {
        if (!(value instanceof NodeValueNode) || !value.isLiteral()) {
            return value;
        }
        Node literal = value.asNode();
        return DERIVED_TYPES.contains(literal.getLiteralDatatypeURI())
                        && literal.getLiteral().isWellFormed()
                ? new NodeValueString(literal.getLiteralLexicalForm(), literal)
                : value;
    }

    @Override
    public Expr transform(NodeValue constant) {
        return corrected(constant);
    }

    @Override
    public Expr transform(ExprVar variable) {
        return new Variable(variable.asVar());
    }

    private static final class Variable extends ExprVar {

        Variable(Var variable) {
            super(variable);
        }

        @Override
        public NodeValue eval(Binding row, FunctionEnv environment) {
            return corrected(super.eval(row, environment));
        }
    }
}
