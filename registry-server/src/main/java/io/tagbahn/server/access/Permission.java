// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.access;

import io.tagbahn.model.Unauthorized;
import io.tagbahn.semantics.internal.closure.TermClosure;
import java.util.function.Supplier;

/**
 * The permission that a request requires. The service layer builds it from the request and checks it before executing
 * anything.
 */
@FunctionalInterface
public interface Permission {

    /**
     * @param closure supplies the closure of the active ontologies; called only if the token's limits need it
     * @return the caller with only the rules that grant this permission
     * @throws Unauthorized if the caller lacks the permission
     */
    Principal check(Principal caller, Supplier<TermClosure> closure);

    /** Returns a permission that requires one rule to grant both this one and the other. */
    default Permission and(Permission other) {
        return (caller, closure) -> other.check(check(caller, closure), closure);
    }
}
