// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Signal;
import io.tagbahn.wire.WireErrors;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.apache.thrift.TBase;
import org.apache.thrift.TFieldIdEnum;

/** Maps a call's value or error to the generated Thrift result struct. */
public final class ThriftResults {

    private ThriftResults() {}

    /**
     * Starts a call and stores its outcome in the result.
     *
     * <p>A registry error that the method does not declare is sent as {@link Overloaded} with the signal STOP, if the
     * method declares that. Any other failure is left to the transport, which reports an internal error.
     */
    public static <V, F extends TFieldIdEnum, R extends TBase<R, F>> CompletionStage<R> of(
            R result, Supplier<CompletionStage<V>> call, BiConsumer<R, V> success) {
        CompletionStage<V> started;
        try {
            started = call.get();
        } catch (RegistryException e) {
            return CompletableFuture.completedFuture(failed(result, e));
        }
        return started.handle((value, error) -> {
            if (error == null) {
                success.accept(result, value);
                return result;
            }
            Throwable cause = Futures.cause(error);
            if (cause instanceof RegistryException refusal) {
                return failed(result, refusal);
            }
            throw new CompletionException(cause);
        });
    }

    private static <F extends TFieldIdEnum, R extends TBase<R, F>> R failed(R result, RegistryException error) {
        return WireErrors.fail(result, error)
                .or(() -> WireErrors.fail(
                        result, new Overloaded(String.valueOf(error.getMessage()), Signal.STOP, Optional.empty())))
                .orElseThrow(() -> error);
    }
}
