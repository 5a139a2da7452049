// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge;

import io.tagbahn.rpc.RpcService;
import java.util.function.BiConsumer;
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
            RpcService.Handler<A, V> handler) {
        methods.method(
                name,
                newArguments,
                (arguments, call) -> ThriftResults.of(newResult.get(), () -> handler.handle(arguments, call), success));
        return this;
    }

    /** Adds a void method. */
    public <A extends TBase<?, ?>, V, F extends TFieldIdEnum, R extends TBase<R, F>> ThriftMethods method(
            String name, Supplier<A> newArguments, Supplier<R> newResult, RpcService.Handler<A, V> handler) {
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
}
