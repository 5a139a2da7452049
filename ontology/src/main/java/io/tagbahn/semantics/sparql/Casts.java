// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.sparql;

import org.apache.jena.sparql.function.FunctionFactory;
import org.apache.jena.sparql.function.FunctionRegistry;
import org.jspecify.annotations.Nullable;

/** The functions that a query may call by IRI: only the XSD casts, so that no class is loaded dynamically. */
final class Casts extends FunctionRegistry {

    /** Also registers the casts, because Jena 6 looks them up without calling {@link #get}. */
    Casts() {
        CheckedQuery.CASTS.forEach(
                iri -> put(iri, FunctionRegistry.standardRegistry().get(iri)));
    }

    @Override
    public @Nullable FunctionFactory get(String iri) {
        return CheckedQuery.CASTS.contains(iri)
                ? FunctionRegistry.standardRegistry().get(iri)
                : null;
    }
}
