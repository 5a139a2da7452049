// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.query;

import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.jena.graph.Node;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.Table;
import org.apache.jena.sparql.algebra.TableFactory;
import org.apache.jena.sparql.algebra.Transform;
import org.apache.jena.sparql.algebra.TransformCopy;
import org.apache.jena.sparql.algebra.Transformer;
import org.apache.jena.sparql.algebra.op.OpBGP;
import org.apache.jena.sparql.algebra.op.OpPath;
import org.apache.jena.sparql.algebra.op.OpTable;
import org.apache.jena.sparql.core.Substitute;
import org.apache.jena.sparql.core.TriplePath;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.engine.binding.BindingBuilder;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprTransform;
import org.apache.jena.sparql.expr.ExprTransformCopy;
import org.apache.jena.sparql.expr.ExprVar;
import org.apache.jena.sparql.expr.NodeValue;
import org.apache.jena.sparql.graph.NodeTransformLib;
import org.apache.jena.sparql.path.P_Alt;
import org.apache.jena.sparql.path.P_Inverse;
import org.apache.jena.sparql.path.P_Link;
import org.apache.jena.sparql.path.P_NegPropSet;
import org.apache.jena.sparql.path.P_OneOrMore1;
import org.apache.jena.sparql.path.P_ReverseLink;
import org.apache.jena.sparql.path.P_Seq;
import org.apache.jena.sparql.path.P_ZeroOrMore1;
import org.apache.jena.sparql.path.P_ZeroOrOne;
import org.apache.jena.sparql.path.Path;

/** Replaces variables or terms throughout the algebra, including subqueries and {@code EXISTS}. */
final class Substitutions {

    private Substitutions() {}

    /** Replaces variables, so that a new value needs no parsing or compiling. */
    static Op bind(Op operation, Binding values) {
        Transform patterns = new TransformCopy() {
            @Override
            public Op transform(OpBGP triples) {
                return Substitute.substitute(triples, values);
            }

            @Override
            public Op transform(OpPath path) {
                return Substitute.substitute(path, values);
            }
        };
        ExprTransform expressions = new ExprTransformCopy() {
            @Override
            public Expr transform(ExprVar variable) {
                return variable.copySubstitute(values);
            }
        };
        return Transformer.transform(patterns, expressions, operation);
    }

    /** Replaces terms. ARQ's own function skips negated paths, and {@code VALUES} within {@code EXISTS}. */
    static Op rename(Op operation, UnaryOperator<Node> names) {
        Transform patterns = new TransformCopy() {
            @Override
            public Op transform(OpBGP triples) {
                return new OpBGP(NodeTransformLib.transform(names::apply, triples.getPattern()));
            }

            @Override
            public Op transform(OpPath pattern) {
                TriplePath path = pattern.getTriplePath();
                return new OpPath(new TriplePath(
                        names.apply(path.getSubject()),
                        replaceLinks(path.getPath(), link -> link, names),
                        names.apply(path.getObject())));
            }

            @Override
            public Op transform(OpTable values) {
                if (values.isJoinIdentity()) {
                    return values;
                }
                Table table = TableFactory.create(values.getTable().getVars());
                values.getTable().rows().forEachRemaining(row -> {
                    BindingBuilder renamed = Binding.builder();
                    row.forEach((variable, value) -> renamed.add(variable, names.apply(value)));
                    table.addBinding(renamed.build());
                });
                return OpTable.create(table);
            }
        };
        return Transformer.transform(patterns, renaming(names), operation);
    }

    static ExprTransform renaming(UnaryOperator<Node> names) {
        return new ExprTransformCopy() {
            @Override
            public Expr transform(NodeValue constant) {
                Node name = names.apply(constant.asNode());
                return name.equals(constant.asNode()) ? constant : NodeValue.makeNode(name);
            }
        };
    }

    /**
     * @param names renames the predicates of negated sets, which alone are compared. The graph finds a link by all of
     *     its spellings.
     */
    static Path replaceLinks(Path path, Function<P_Link, Path> links, UnaryOperator<Node> names) {
        return switch (path) {
            case P_NegPropSet negated -> {
                P_NegPropSet renamed = new P_NegPropSet();
                negated.getFwdNodes().forEach(link -> renamed.add(new P_Link(names.apply(link))));
                negated.getBwdNodes().forEach(link -> renamed.add(new P_ReverseLink(names.apply(link))));
                yield renamed;
            }
            case P_Link link -> links.apply(link);
            case P_Seq both ->
                new P_Seq(replaceLinks(both.getLeft(), links, names), replaceLinks(both.getRight(), links, names));
            case P_Alt either ->
                new P_Alt(replaceLinks(either.getLeft(), links, names), replaceLinks(either.getRight(), links, names));
            case P_Inverse inverse -> new P_Inverse(replaceLinks(inverse.getSubPath(), links, names));
            case P_ZeroOrOne repeated -> new P_ZeroOrOne(replaceLinks(repeated.getSubPath(), links, names));
            case P_ZeroOrMore1 repeated -> new P_ZeroOrMore1(replaceLinks(repeated.getSubPath(), links, names));
            case P_OneOrMore1 repeated -> new P_OneOrMore1(replaceLinks(repeated.getSubPath(), links, names));
            default -> path;
        };
    }
}
