// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Signal;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.model.Unreachable;
import io.tagbahn.rpc.RpcCall;
import io.tagbahn.rpc.RpcService;
import io.tagbahn.wire.WireErrors;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.apache.thrift.TBase;
import org.apache.thrift.TFieldIdEnum;

/** Builds an {@link RpcService} from handlers that return plain values and fail with registry exceptions. */
public final class ThriftMethods {

    private final RpcService.Builder methods = RpcService.builder();

    /**
     * Adds a method that returns a value.
     *
     * @param success stores the handler's value in the generated result struct
     */
    public <A extends TBase<?, ?>, V, F extends TFieldIdEnum, R extends TBase<R, F>> ThriftMethods method(
            String name,
            Supplier<A> newArguments,
            Supplier<R> newResult,
            BiConsumer<R, V> success,
            BiFunction<A, RpcCall, CompletionStage<V>> handler) {
        methods.method(
                name, newArguments, (arguments, call) -> execute(handler, arguments, call, newResult.get(), success));
        return this;
    }

    /** Adds a void method. */
    public <A extends TBase<?, ?>, V, F extends TFieldIdEnum, R extends TBase<R, F>> ThriftMethods method(
            String name,
            Supplier<A> newArguments,
            Supplier<R> newResult,
            BiFunction<A, RpcCall, CompletionStage<V>> handler) {
        return method(name, newArguments, newResult, (result, ignored) -> {}, handler);
    }

    /** Adds all methods of another service. */
    public ThriftMethods all(RpcService other) {
        methods.all(other);
        return this;
    }

    public RpcService build() {
        return methods.build();
    }

    /**
     * Starts a call and stores its outcome in the result.
     *
     * <p>A registry error that the method does not declare is sent as {@link InvalidArgument} if the request caused it, and
     * otherwise as {@link Overloaded} with the signal STOP. Any other failure is left to the transport, which reports an internal error.
     */
    private static <A, V, F extends TFieldIdEnum, R extends TBase<R, F>> CompletionStage<R> execute(
            BiFunction<A, RpcCall, CompletionStage<V>> handler,
            A arguments,
            RpcCall call,
            R result,
            BiConsumer<R, V> success) {
        CompletionStage<V> started;
        try {
            started = handler.apply(arguments, call);
        } catch (RegistryException e) {
            return CompletableFuture.completedFuture(failed(result, e));
        }
        return started.handle((value, error) -> {
            if (error == null) {
                success.accept(result, value);
                return result;
            }
            Throwable cause = Futures.cause(error);
            if (cause instanceof RegistryException registryError) {
                return failed(result, registryError);
            }
            throw new CompletionException(cause);
        });
    }

    /** The IDL has no type for a failed call to another node. Overloaded would promise that nothing was changed. */
    private static RegistryException declarable(RegistryException error) {
        if (error instanceof OutcomeUnknown) {
            return new NotReady(error.getMessage() + "; the request may still take effect", Optional.empty());
        }
        return error instanceof Unreachable
                ? new NotReady(String.valueOf(error.getMessage()), Optional.empty())
                : error;
    }

    private static <F extends TFieldIdEnum, R extends TBase<R, F>> R failed(R result, RegistryException error) {
        Optional<R> declared =
                error instanceof InvalidArgument ? Optional.empty() : WireErrors.fail(result, declarable(error));
        if (declared.isPresent()) {
            return result;
        }
        Optional<R> invalid = asInvalidArgument(error).flatMap(argument -> WireErrors.fail(result, argument));
        if (invalid.isPresent() && !WireErrors.needsBothErrors(result)) {
            return result;
        }
        Overloaded stop = new Overloaded(String.valueOf(error.getMessage()), Signal.STOP, Optional.empty());
        return WireErrors.fail(result, stop.withCausesOf(error)).orElseThrow(() -> error);
    }

    /** Returns empty unless the request caused the error. */
    private static Optional<RegistryException> asInvalidArgument(RegistryException error) {
        String message = String.valueOf(error.getMessage());
        return switch (error) {
            case InvalidArgument _ -> Optional.of(error);
            // An unknown namespace is the only NotFound of a method that does not declare it.
            case NotFound _ -> Optional.of(new InvalidArgument("context.ns", message).withCausesOf(error));
            case InvalidServiceName _ -> Optional.of(new InvalidArgument("serviceName", message));
            case StaleGeneration _ -> Optional.of(new InvalidArgument("generation", message));
            default -> Optional.empty();
        };
    }
}
