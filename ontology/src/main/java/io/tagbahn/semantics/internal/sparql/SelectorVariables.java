// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import org.apache.jena.sparql.core.Var;

/** The variables that have a fixed meaning in a selector. */
public final class SelectorVariables {

    public static final Var PROVIDER = Var.alloc("provider");

    /** Stands for {@code NOW()}. No query can spell this name. */
    public static final Var NOW = Var.alloc("NOW()");

    private static final String OPERAND = ".operand";

    private SelectorVariables() {}

    /** Returns a variable that holds a part of an expression, for the rest of it to read later. */
    public static Var operand(int position) {
        return Var.alloc(OPERAND + position);
    }

    static boolean isOperand(Var variable) {
        return variable.getName().startsWith(OPERAND);
    }
}
