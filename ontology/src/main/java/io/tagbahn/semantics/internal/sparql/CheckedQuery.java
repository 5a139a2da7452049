// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.internal.syntax.BaseIri;
import io.tagbahn.text.Causes;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.jena.query.Query;
import org.apache.jena.query.QueryFactory;
import org.apache.jena.query.Syntax;
import org.apache.jena.sparql.ARQException;
import org.apache.jena.sparql.algebra.Algebra;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.OpVisitorBase;
import org.apache.jena.sparql.algebra.op.OpExt;
import org.apache.jena.sparql.algebra.op.OpGroup;
import org.apache.jena.sparql.algebra.op.OpOrder;
import org.apache.jena.sparql.algebra.op.OpProcedure;
import org.apache.jena.sparql.algebra.op.OpPropFunc;
import org.apache.jena.sparql.algebra.op.OpService;
import org.apache.jena.sparql.algebra.walker.Walker;
import org.apache.jena.sparql.expr.E_Call;
import org.apache.jena.sparql.expr.E_Function;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprAggregator;
import org.apache.jena.sparql.expr.ExprFunctionN;
import org.apache.jena.sparql.expr.ExprTripleTerm;
import org.apache.jena.sparql.expr.ExprVisitorBase;
import org.apache.jena.sparql.expr.aggregate.AggCustom;
import org.apache.jena.vocabulary.XSD;

/**
 * Parses a query and rejects features that could reach outside its dataset, such as SERVICE and extension functions.
 */
public final class CheckedQuery {

    /** The casts of SPARQL 1.1, section 17.5, and casts to types derived from those. */
    private static final Set<String> CASTS = Set.of(
            XSD.xboolean.getURI(),
            XSD.xdouble.getURI(),
            XSD.xfloat.getURI(),
            XSD.decimal.getURI(),
            XSD.integer.getURI(),
            XSD.xint.getURI(),
            XSD.xlong.getURI(),
            XSD.nonNegativeInteger.getURI(),
            XSD.positiveInteger.getURI(),
            XSD.dateTime.getURI(),
            XSD.date.getURI(),
            XSD.xstring.getURI());

    private final Predicate<String> isFunction;

    private CheckedQuery(Predicate<String> isFunction) {
        this.isFunction = isFunction;
    }

    /**
     * @throws InvalidArgument with field {@code query}; the reason starts with the line and column if they are known
     */
    public static Query parse(String text) {
        return parse(text, CASTS::contains);
    }

    /** @param isFunction accepts the IRIs of the functions that the query may call */
    public static Query parse(String text, Predicate<String> isFunction) {
        Query query;
        try {
            query = QueryFactory.parse(new ResolvingQuery(), text, null, Syntax.syntaxSPARQL_11);
        } catch (ARQException e) {
            throw new InvalidArgument("query", QueryErrors.describe(e));
        } catch (StackOverflowError e) {
            throw tooDeep();
        }
        if (query.isJsonType()) {
            throw new InvalidArgument("query", "must be a SELECT, ASK, CONSTRUCT or DESCRIBE query");
        }
        if (query.getQueryPattern() != null) {
            new CheckedQuery(isFunction).check(Algebra.compile(query));
        }
        return query;
    }

    public static InvalidArgument tooDeep() {
        return new InvalidArgument("query", "is nested too deeply");
    }

    private void check(Op algebra) {
        Walker.walk(algebra, new Operations(), new Expressions());
    }

    private static InvalidArgument unsupported(String reason) {
        return new InvalidArgument("query", reason);
    }

    private void check(Expr expression) {
        Walker.walk(expression, new Operations(), new Expressions());
    }

    /** Resolves its IRIs as documents do, so that the same spelling names the same term in both. */
    private static final class ResolvingQuery extends Query {

        ResolvingQuery() {
            setBase(BaseIri.of("urn:tagbahn:"));
        }

        @Override
        public void setBaseURI(String iri) {
            seenBaseURI = true;
            setBase(BaseIri.of(iri));
        }
    }

    private final class Operations extends OpVisitorBase {

        // Jena's walker skips ORDER BY and GROUP BY expressions.
        @Override
        public void visit(OpOrder order) {
            order.getConditions().forEach(condition -> check(condition.getExpression()));
        }

        @Override
        public void visit(OpGroup group) {
            group.getGroupVars().getExprs().values().forEach(CheckedQuery.this::check);
            group.getAggregators().forEach(new Expressions()::visit);
        }

        @Override
        public void visit(OpService service) {
            throw unsupported("SERVICE is not supported; queries can read only the registry");
        }

        @Override
        public void visit(OpPropFunc function) {
            throw unsupported("property functions are not supported");
        }

        @Override
        public void visit(OpProcedure procedure) {
            throw unsupported("procedures are not supported");
        }

        @Override
        public void visit(OpExt extension) {
            throw unsupported("extensions are not supported");
        }
    }

    private final class Expressions extends ExprVisitorBase {

        @Override
        public void visit(ExprFunctionN function) {
            if (function instanceof E_Call) {
                throw unsupported("CALL is not supported");
            }
            if (function instanceof E_Function named && !isFunction.test(named.getFunctionIRI())) {
                throw unsupported("function <" + named.getFunctionIRI()
                        + "> is not supported; use the built-in functions and casts of SPARQL 1.1");
            }
        }

        @Override
        public void visit(ExprTripleTerm term) {
            throw unsupported("triple terms are not supported");
        }

        @Override
        public void visit(ExprAggregator aggregated) {
            if (aggregated.getAggregator() instanceof AggCustom custom) {
                throw unsupported("aggregate <" + custom.getIRI() + "> is not supported");
            }
            if (aggregated.getAggregator().getExprList() != null) {
                for (Expr argument : aggregated.getAggregator().getExprList()) {
                    check(argument);
                }
            }
        }
    }

    /**
     * Returns the error for a run in which Jena has failed. Its messages quote their input, so they are left out if
     * that may be a bound value.
     */
    public static InvalidArgument failedWith(Set<String> boundVariables, Throwable cause) {
        return new InvalidArgument(
                "query",
                boundVariables.isEmpty()
                        ? "Jena failed: " + Causes.describe(cause)
                        : "Jena failed with " + cause.getClass().getSimpleName()
                                + "; check the bound values, such as a pattern for REGEX: "
                                + boundVariables.stream()
                                        .map(name -> name.replaceFirst("^[?$]?", "?"))
                                        .collect(Collectors.joining(", ")));
    }
}
