// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import io.tagbahn.rpc.RpcService;
import io.tagbahn.server.edge.ThriftMethods;
import io.tagbahn.thrift.peer.Caller;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.thrift.TBase;
import org.apache.thrift.TFieldIdEnum;

/** Builds the {@code Peer} service from methods that all check their caller in the same way. */
final class PeerMethods {

    private final ThriftMethods methods = new ThriftMethods();
    private final Supplier<LocalPeers> roles;
    private final PeerCaller here;
    private final LongSupplier ticker;

    PeerMethods(Supplier<LocalPeers> roles, PeerCaller here, LongSupplier ticker) {
        this.roles = roles;
        this.here = here;
        this.ticker = ticker;
    }

    interface Handler<A, V> {
        CompletionStage<V> handle(LocalPeers local, A arguments, long deadlineNanos);
    }

    /** Adds a method whose handler runs only after the caller's cluster, identity and protocol version are checked. */
    <A extends TBase<?, ?>, V, F extends TFieldIdEnum, R extends TBase<R, F>> void add(
            String name,
            Supplier<A> newArguments,
            Function<A, Caller> callerOf,
            Supplier<R> newResult,
            BiConsumer<R, V> success,
            Handler<A, V> handler) {
        methods.method(name, newArguments, newResult, success, (arguments, call) -> {
            Caller caller = callerOf.apply(arguments);
            here.check(caller, call);
            return handler.handle(roles.get(), arguments, PeerCaller.deadlineNanos(caller, ticker));
        });
    }

    RpcService build() {
        return methods.build();
    }
}
