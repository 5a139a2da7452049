// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.query;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.internal.sparql.CheckedQuery;
import io.tagbahn.semantics.internal.sparql.Functions;
import io.tagbahn.semantics.internal.sparql.SelectorVariables;
import io.tagbahn.semantics.internal.view.CanonicalTerms;
import java.util.List;
import java.util.Objects;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.query.Query;
import org.apache.jena.shared.JenaException;
import org.apache.jena.sparql.ARQConstants;
import org.apache.jena.sparql.algebra.Algebra;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.TransformCopy;
import org.apache.jena.sparql.algebra.Transformer;
import org.apache.jena.sparql.algebra.op.OpBGP;
import org.apache.jena.sparql.algebra.op.OpPath;
import org.apache.jena.sparql.algebra.op.OpSequence;
import org.apache.jena.sparql.core.PathBlock;
import org.apache.jena.sparql.core.TriplePath;
import org.apache.jena.sparql.expr.E_Datatype;
import org.apache.jena.sparql.expr.E_Equals;
import org.apache.jena.sparql.expr.E_Function;
import org.apache.jena.sparql.expr.E_NotEquals;
import org.apache.jena.sparql.expr.E_NotOneOf;
import org.apache.jena.sparql.expr.E_Now;
import org.apache.jena.sparql.expr.E_OneOf;
import org.apache.jena.sparql.expr.E_OneOfBase;
import org.apache.jena.sparql.expr.E_SameTerm;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprFunction0;
import org.apache.jena.sparql.expr.ExprFunction2;
import org.apache.jena.sparql.expr.ExprFunctionN;
import org.apache.jena.sparql.expr.ExprList;
import org.apache.jena.sparql.expr.ExprTransformCopy;
import org.apache.jena.sparql.expr.ExprVar;
import org.apache.jena.sparql.expr.NodeValue;
import org.apache.jena.sparql.path.P_Link;
import org.apache.jena.sparql.path.P_Seq;
import org.apache.jena.sparql.path.P_ZeroOrMore1;
import org.apache.jena.sparql.path.Path;
import org.apache.jena.sparql.path.PathLib;
import org.apache.jena.sparql.util.Context;
import org.apache.jena.vocabulary.RDF;

/** Compiles the query of a selector. {@code NOW()} becomes a variable, and {@code list:member} becomes a path. */
final class SelectorAlgebra {

    private static final String LIST = "http://jena.apache.org/ARQ/list#";
    private static final String FORMER_LIST = "http://jena.hpl.hp.com/ARQ/list#";
    private static final Path MEMBER =
            new P_Seq(new P_ZeroOrMore1(new P_Link(RDF.Nodes.rest)), new P_Link(RDF.Nodes.first));

    private SelectorAlgebra() {}

    /** @throws InvalidArgument if the query has a function that a selector cannot run */
    static Query parse(String text) {
        return CheckedQuery.parse(text, iri -> Functions.find(iri) != null);
    }

    /** @throws InvalidArgument if the query has another property function, or calls a function wrongly */
    static Op of(Query query) {
        return Transformer.transform(new Lists(), new Calls(), Algebra.compile(query));
    }

    /** As an ordinary predicate, a property function would match nothing, and so exclude nobody within a negation. */
    private static Path expand(P_Link link) {
        String iri = link.getNode().getURI();
        if (iri.equals(LIST + "member") || iri.equals(FORMER_LIST + "member")) {
            return MEMBER;
        } else if (iri.startsWith(LIST) || iri.startsWith(ARQConstants.ARQPropertyFunctionLibraryURI)) {
            throw new InvalidArgument("query", "property function <" + iri + "> is not supported; only list:member is");
        }
        return link;
    }

    private static final class Lists extends TransformCopy {

        @Override
        public Op transform(OpBGP block) {
            PathBlock patterns = new PathBlock();
            block.getPattern().forEach(pattern -> {
                Node predicate = pattern.getPredicate();
                patterns.add(
                        predicate.isURI()
                                ? new TriplePath(
                                        pattern.getSubject(), expand(new P_Link(predicate)), pattern.getObject())
                                : new TriplePath(pattern));
            });
            return patterns.getList().stream().allMatch(TriplePath::isTriple) ? block : PathLib.pathToTriples(patterns);
        }

        @Override
        public Op transform(OpPath pattern) {
            TriplePath path = pattern.getTriplePath();
            Path expanded = Substitutions.replaceLinks(path.getPath(), SelectorAlgebra::expand, term -> term);
            return new OpPath(new TriplePath(path.getSubject(), expanded, path.getObject()));
        }

        @Override
        public Op transform(OpSequence block, List<Op> parts) {
            return block.copy(parts.stream()
                    .flatMap(part -> (part instanceof OpSequence inner ? inner.getElements() : List.of(part)).stream())
                    .toList());
        }
    }

    private static final class Calls extends ExprTransformCopy {

        @Override
        public Expr transform(ExprFunction0 function) {
            return function instanceof E_Now ? new ExprVar(SelectorVariables.NOW) : function;
        }

        @Override
        public Expr transform(ExprFunction2 function, Expr one, Expr other) {
            boolean isEquality = function instanceof E_Equals || function instanceof E_SameTerm;
            if ((isEquality || function instanceof E_NotEquals)
                    && (one instanceof E_Datatype || other instanceof E_Datatype)) {
                return one instanceof E_Datatype
                        ? testDatatype(one, List.of(other), isEquality)
                        : testDatatype(other, List.of(one), isEquality);
            }
            return super.transform(function, one, other);
        }

        /** The fee {@code 2.00} has become an integer, and must still pass a test for {@code xsd:decimal}. */
        private static Expr testDatatype(Expr datatype, List<Expr> written, boolean isAmong) {
            ExprList wanted = new ExprList();
            for (Expr type : written) {
                if (type instanceof NodeValue constant && constant.isIRI()) {
                    CanonicalTerms.datatypesOf(constant.asNode().getURI())
                            .forEach(iri -> wanted.add(NodeValue.makeNode(NodeFactory.createURI(iri))));
                } else {
                    wanted.add(type);
                }
            }
            return isAmong ? new E_OneOf(datatype, wanted) : new E_NotOneOf(datatype, wanted);
        }

        @Override
        public Expr transform(ExprFunctionN function, ExprList arguments) {
            if (function instanceof E_OneOfBase && arguments.get(0) instanceof E_Datatype datatype) {
                return testDatatype(datatype, arguments.tail(1).getList(), function instanceof E_OneOf);
            } else if (function instanceof E_Function) {
                String iri = function.getFunctionIRI();
                try {
                    Objects.requireNonNull(Functions.find(iri)).create(iri).build(iri, arguments, new Context());
                } catch (JenaException e) {
                    throw new InvalidArgument("query", "function <" + iri + "> has wrong arguments: " + e.getMessage());
                }
            }
            return super.transform(function, arguments);
        }
    }
}
