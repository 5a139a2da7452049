// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import org.apache.jena.sparql.core.Var;

/** The variables that have a fixed meaning in a selector. */
public final class SelectorVariables {

    public static final Var PROVIDER = Var.alloc("provider");

    /** Stands for {@code NOW()}. No query can spell this name. */
    public static final Var NOW = Var.alloc("NOW()");

    private SelectorVariables() {}
}
