// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.access;

import io.tagbahn.model.Unauthorized;
import io.tagbahn.semantics.Closure;
import java.util.function.Supplier;

/** What a call asks of its caller; made where the call is understood, and checked before anything is done. */
@FunctionalInterface
public interface Permission {

    /**
     * @param closure of the ontologies in force; asked for where limits depend on them
     * @throws Unauthorized where the caller may not
     */
    void check(Principal caller, Supplier<Closure> closure);
}
