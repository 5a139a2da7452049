// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;

/** Adapts the client's futures to Reactor. */
final class Monos {

    private Monos() {}

    /** Like {@link Mono#fromFuture(Supplier)}, which would log an error if a call fails just as its subscriber cancels. */
    static <T> Mono<T> of(Supplier<CompletableFuture<T>> call) {
        return Mono.fromFuture(() -> call.get()
                        .handle((value, error) ->
                                error == null ? Mono.justOrEmpty(value) : Mono.<T>error(cause(error))))
                .flatMap(outcome -> outcome);
    }

    private static Throwable cause(Throwable error) {
        Throwable cause = error.getCause();
        return error instanceof CompletionException && cause != null ? cause : error;
    }
}
