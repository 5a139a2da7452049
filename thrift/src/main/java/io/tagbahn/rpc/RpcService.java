// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import io.tagbahn.rpc.codec.MethodNames;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.thrift.TBase;
import org.jspecify.annotations.Nullable;

/**
 * The methods that a server implements, by name. Immutable.
 *
 * <p>Handlers take the generated {@code *_args} struct and return the {@code *_result} struct. This avoids reflection
 * per call, and allows asynchronous responses without libthrift's callbacks.
 */
public final class RpcService {

    private final Map<String, Method<?, ?>> methods;

    private RpcService(Map<String, Method<?, ?>> methods) {
        this.methods = methods;
    }

    public static Builder builder() {
        return new Builder();
    }

    public Set<String> methodNames() {
        return methods.keySet();
    }

    /**
     * Returns a copy that notifies a listener when each call ends.
     *
     * @param listeners creates a listener for each method name
     */
    public RpcService observed(Function<String, CallListener> listeners) {
        Map<String, Method<?, ?>> observed = new HashMap<>();
        methods.forEach((name, method) -> observed.put(name, method.observed(listeners.apply(name))));
        return new RpcService(Map.copyOf(observed));
    }

    /**
     * Returns a copy that starts each call through an interceptor.
     *
     * @param interceptors creates an interceptor for each method name
     */
    public RpcService intercepted(Function<String, CallInterceptor> interceptors) {
        Map<String, Method<?, ?>> intercepted = new HashMap<>();
        methods.forEach((name, method) -> intercepted.put(name, method.intercepted(interceptors.apply(name))));
        return new RpcService(Map.copyOf(intercepted));
    }

    /** Wraps the start of a call. */
    @FunctionalInterface
    public interface CallInterceptor {
        /**
         * Starts the call on the current thread.
         *
         * @param arguments the call's arguments, which must not be modified
         * @return the call's result
         */
        <R extends TBase<?, ?>> CompletionStage<R> begin(TBase<?, ?> arguments, Supplier<CompletionStage<R>> call);
    }

    /** Observes the end of calls. */
    @FunctionalInterface
    public interface CallListener {
        /**
         * Called on the thread that completed the call. Must not block.
         *
         * @param result the result struct, which must not be modified; null if the call failed with an undeclared error
         */
        void ended(@Nullable TBase<?, ?> result, RpcCall call);
    }

    @Nullable
    Method<?, ?> method(String name) {
        return methods.get(name);
    }

    /**
     * The implementation of a method.
     *
     * @param <A> the generated arguments struct
     * @param <R> the generated result struct
     */
    @FunctionalInterface
    public interface Handler<A, R> {
        /**
         * Starts a call. Runs on an event loop and must not block.
         *
         * <p>The stage may complete on any thread. Its result struct contains the value or a declared exception, and
         * must not be modified afterwards. If the stage fails or this method throws, the caller receives an
         * INTERNAL_ERROR without details. The result of a oneway call is discarded.
         */
        CompletionStage<R> handle(A arguments, RpcCall call);
    }

    record Method<A extends TBase<?, ?>, R extends TBase<?, ?>>(
            String name, Supplier<A> newArguments, Handler<A, R> handler) {

        Method<A, R> intercepted(CallInterceptor interceptor) {
            return new Method<>(
                    name,
                    newArguments,
                    (arguments, call) -> interceptor.begin(arguments, () -> handler.handle(arguments, call)));
        }

        Method<A, R> observed(CallListener listener) {
            return new Method<>(name, newArguments, (arguments, call) -> {
                CompletionStage<R> response;
                try {
                    response = handler.handle(arguments, call);
                } catch (RuntimeException e) {
                    listener.ended(null, call);
                    throw e;
                }
                // Fast path: most calls complete immediately and need no callback.
                if (response instanceof CompletableFuture<R> future
                        && future.isDone()
                        && !future.isCompletedExceptionally()) {
                    listener.ended(future.join(), call);
                } else {
                    response.whenComplete((result, error) -> listener.ended(result, call));
                }
                return response;
            });
        }
    }

    /** Collects the methods of a service. */
    public static final class Builder {

        private final Map<String, Method<?, ?>> methods = new HashMap<>();

        private Builder() {}

        /**
         * Adds a method, for example {@code method("status", Discovery.status_args::new, (arguments, call) -> ...)}.
         *
         * @throws IllegalArgumentException if the name is taken or is not 1 to 255 printable ASCII characters
         */
        public <A extends TBase<?, ?>, R extends TBase<?, ?>> Builder method(
                String name, Supplier<A> newArguments, Handler<A, R> handler) {
            if (name.isEmpty()
                    || name.length() > MethodNames.BYTES_MAX
                    || name.chars().anyMatch(c -> c <= ' ' || c >= 0x7F)) {
                throw new IllegalArgumentException("invalid method name '" + name + "'");
            }
            if (methods.putIfAbsent(name, new Method<>(name, newArguments, handler)) != null) {
                throw new IllegalArgumentException("duplicate method " + name);
            }
            return this;
        }

        /**
         * Adds the methods of another service.
         *
         * @throws IllegalArgumentException if a name is taken
         */
        public Builder all(RpcService other) {
            other.methods.forEach((name, method) -> {
                if (methods.putIfAbsent(name, method) != null) {
                    throw new IllegalArgumentException("duplicate method " + name);
                }
            });
            return this;
        }

        public RpcService build() {
            return new RpcService(Map.copyOf(methods));
        }
    }
}
