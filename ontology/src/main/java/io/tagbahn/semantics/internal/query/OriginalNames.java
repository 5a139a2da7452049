// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.query;

import static io.tagbahn.semantics.internal.sparql.SelectorVariables.PROVIDER;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.jena.graph.Node;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.Table;
import org.apache.jena.sparql.algebra.TableFactory;
import org.apache.jena.sparql.algebra.TransformCopy;
import org.apache.jena.sparql.algebra.Transformer;
import org.apache.jena.sparql.algebra.op.OpTable;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.engine.binding.BindingBuilder;
import org.apache.jena.sparql.expr.E_Equals;
import org.apache.jena.sparql.expr.E_NotEquals;
import org.apache.jena.sparql.expr.E_NotOneOf;
import org.apache.jena.sparql.expr.E_OneOf;
import org.apache.jena.sparql.expr.E_OneOfBase;
import org.apache.jena.sparql.expr.E_SameTerm;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprFunction2;
import org.apache.jena.sparql.expr.ExprFunctionN;
import org.apache.jena.sparql.expr.ExprList;
import org.apache.jena.sparql.expr.ExprTransformCopy;
import org.apache.jena.sparql.expr.ExprVar;
import org.apache.jena.sparql.expr.NodeValue;

/**
 * Lets a query that sees generated IRIs compare {@code ?provider} with an original IRI, by adding the provider's
 * versions to that IRI.
 */
final class OriginalNames extends ExprTransformCopy {

    private static final Expr VARIABLE = new ExprVar(PROVIDER);

    private final Binding values;
    private final Function<Node, List<Node>> versionsOf;

    OriginalNames(Binding values, Function<Node, List<Node>> versionsOf) {
        this.values = values;
        this.versionsOf = versionsOf;
    }

    static Op expand(Op operation, Binding values, Function<Node, List<Node>> versionsOf) {
        OriginalNames names = new OriginalNames(values, versionsOf);
        TransformCopy tables = new TransformCopy() {
            @Override
            public Op transform(OpTable rows) {
                return rows.getTable().getVars().contains(PROVIDER)
                        ? OpTable.create(names.withVersions(rows.getTable()))
                        : rows;
            }
        };
        return Transformer.transform(tables, names, operation);
    }

    private Table withVersions(Table written) {
        Table table = TableFactory.create(written.getVars());
        written.rows().forEachRemaining(row -> {
            table.addBinding(row);
            if (row.contains(PROVIDER)) {
                versionsOf.apply(row.get(PROVIDER)).forEach(version -> table.addBinding(withProvider(row, version)));
            }
        });
        return table;
    }

    static Binding withProvider(Binding row, Node provider) {
        BindingBuilder changed = Binding.builder();
        row.forEach((variable, value) -> changed.add(variable, variable.equals(PROVIDER) ? provider : value));
        return changed.build();
    }

    @Override
    public Expr transform(ExprFunction2 call, Expr left, Expr right) {
        boolean isEquality = call instanceof E_Equals || call instanceof E_SameTerm;
        if ((isEquality || call instanceof E_NotEquals) && (left.equals(VARIABLE) || right.equals(VARIABLE))) {
            ExprList names = withVersions(List.of(left.equals(VARIABLE) ? right : left));
            if (names.size() > 1) {
                Expr provider = left.equals(VARIABLE) ? left : right;
                return isEquality ? new E_OneOf(provider, names) : new E_NotOneOf(provider, names);
            }
        }
        return super.transform(call, left, right);
    }

    @Override
    public Expr transform(ExprFunctionN call, ExprList arguments) {
        boolean isMembership = call instanceof E_OneOfBase && arguments.get(0).equals(VARIABLE);
        return isMembership ? call.copy(withVersions(arguments.getList())) : super.transform(call, arguments);
    }

    private ExprList withVersions(List<Expr> operands) {
        List<Expr> all = new ArrayList<>(operands);
        for (Expr operand : operands) {
            if (operand.isConstant() || (operand.isVariable() && !operand.equals(VARIABLE))) {
                Node term = operand.isConstant() ? operand.getConstant().asNode() : Var.lookup(values, operand.asVar());
                versionsOf.apply(term).forEach(version -> all.add(NodeValue.makeNode(version)));
            }
        }
        return new ExprList(all);
    }
}
