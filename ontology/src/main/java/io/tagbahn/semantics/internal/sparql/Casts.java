// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import org.apache.jena.sparql.function.FunctionFactory;
import org.apache.jena.sparql.function.FunctionRegistry;
import org.jspecify.annotations.Nullable;

/** The functions that a query may call by IRI: only the XSD casts, so that no class is loaded dynamically. */
final class Casts extends FunctionRegistry {

    @Override
    public @Nullable FunctionFactory getFunctionFactory(String iri) {
        return CheckedQuery.CASTS.contains(iri)
                ? FunctionRegistry.standardRegistry().getFunctionFactory(iri)
                : null;
    }
}
