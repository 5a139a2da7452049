// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import io.tagbahn.model.InvalidArgument;
import java.util.List;
import java.util.function.Supplier;

/**
 * The cause of an error about a name that no ontology has. Searching for similar names costs far more than resolving a
 * name, so the error has no suggestions until {@link #explain} adds them, on a thread that has the time.
 */
public final class UnknownName extends RuntimeException {

    private final transient Supplier<List<String>> suggestions;

    private UnknownName(String message, Supplier<List<String>> suggestions) {
        super(message, null, false, false);
        this.suggestions = suggestions;
    }

    /** Returns an error with the field {@code pattern}. */
    static InvalidArgument error(String kind, String name, Supplier<List<String>> suggestions) {
        String problem = "no " + kind + " is named '" + name + "'";
        return new InvalidArgument("pattern", withAdvice(problem, List.of()), new UnknownName(problem, suggestions));
    }

    /** Returns true if {@link #explain} has work to do for this error. */
    public static boolean caused(InvalidArgument error) {
        return error.getCause() instanceof UnknownName;
    }

    /** Returns the error with the names that may have been meant, or unchanged if it has another cause. */
    public static InvalidArgument explain(InvalidArgument error) {
        return error.getCause() instanceof UnknownName unknown
                ? new InvalidArgument(
                        error.field(), withAdvice(String.valueOf(unknown.getMessage()), unknown.suggestions.get()))
                : error;
    }

    private static String withAdvice(String problem, List<String> meant) {
        return problem
                + (meant.isEmpty()
                        ? "; load an ontology that defines it, or use an absolute IRI"
                        : "; did you mean '" + String.join("' or '", meant) + "'?");
    }
}
