// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.limits;

import io.tagbahn.semantics.OntologyLimits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * Gives the recursive parsers enough stack. A level of JSON-LD takes over 1 KiB at some stages of JIT compilation, so
 * nesting above the default limit may not fit a caller's thread.
 */
public final class ParserStack {

    private static final long STACK_BYTES = 16 << 20;

    private ParserStack() {}

    public static <T> T run(OntologyLimits limits, Supplier<T> parse) {
        return limits.nestingMax() <= OntologyLimits.DEFAULT.nestingMax() ? parse.get() : onLargeStack(parse);
    }

    public static <T> T onLargeStack(Supplier<T> parse) {
        try {
            return CompletableFuture.supplyAsync(
                            parse, task -> new Thread(null, task, "ontology-parser", STACK_BYTES).start())
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
