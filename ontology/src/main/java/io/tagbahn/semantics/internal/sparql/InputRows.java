// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import io.tagbahn.semantics.internal.sparql.Scopes.Scope;
import io.tagbahn.semantics.internal.sparql.Scopes.Variables;

/**
 * What is known of the rows on which an operation runs.
 *
 * @param certain the variables that each row binds
 * @param possible those that some row may bind
 * @param joined those that a join would compare as terms, whereas a graph matches a literal by its value
 */
record InputRows(Variables certain, Variables possible, Variables joined) {

    static final InputRows NONE = new InputRows(Variables.NONE, Variables.NONE, Variables.NONE);

    /** Returns the rows that an operation produces from these. A subquery may drop the variables of its input. */
    InputRows after(Scope scope) {
        return new InputRows(
                scope.isLinear() ? certain.plus(scope.certain()) : scope.certain(),
                possible.plus(scope.possible()),
                joined.minus(scope.certain()));
    }

    InputRows after(Variables matched) {
        return new InputRows(certain.plus(matched), possible.plus(matched), joined.minus(matched));
    }

    /** Returns these rows as the input of the right side of a join. */
    InputRows asJoined() {
        return new InputRows(certain, possible, possible);
    }

    /** Returns these rows as the input of {@code EXISTS}, which ARQ matches like constants. */
    InputRows asConstants() {
        return new InputRows(certain, possible, Variables.NONE);
    }
}
