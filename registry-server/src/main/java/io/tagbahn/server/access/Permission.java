// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.access;

import io.tagbahn.model.Unauthorized;
import io.tagbahn.semantics.Closure;
import java.util.function.Supplier;

/**
 * The permission that a request requires. The service layer builds it from the request and checks it before executing
 * anything.
 */
@FunctionalInterface
public interface Permission {

    /**
     * @param closure supplies the closure of the active ontologies; called only if the token's limits need it
     * @throws Unauthorized if the caller lacks the permission
     */
    void check(Principal caller, Supplier<Closure> closure);

    /** Returns a permission that requires both this one and the other. */
    default Permission and(Permission other) {
        return (caller, closure) -> {
            check(caller, closure);
            other.check(caller, closure);
        };
    }
}
