// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.harness;

import io.tagbahn.rpc.RpcService;
import io.tagbahn.thrift.Discovery;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.thrift.TBase;

/**
 * An echo service with a node's methods, codec and message sizes, but no logic: the baseline for a node's latency. Each
 * method returns the response it was {@linkplain WireCall#priming primed} with.
 */
public final class EchoAnswers {

    /** Prefix of the method that sets another method's response. Its argument is that response. */
    public static final String PRIME = "prime-";

    private EchoAnswers() {}

    public static RpcService service() {
        RpcService.Builder methods = RpcService.builder();
        add(methods, "advertise", Discovery.advertise_args::new, Discovery.advertise_result::new);
        add(methods, "deregister", Discovery.deregister_args::new, Discovery.deregister_result::new);
        add(methods, "heartbeat", Discovery.heartbeat_args::new, Discovery.heartbeat_result::new);
        add(methods, "discover", Discovery.discover_args::new, Discovery.discover_result::new);
        add(methods, "tagDiscover", Discovery.tagDiscover_args::new, Discovery.tagDiscover_result::new);
        add(methods, "serviceNames", Discovery.serviceNames_args::new, Discovery.serviceNames_result::new);
        return methods.build();
    }

    private static <A extends TBase<?, ?>, R extends TBase<?, ?>> void add(
            RpcService.Builder methods, String method, Supplier<A> newArguments, Supplier<R> newResult) {
        Answer<R> answer = new Answer<>(newResult.get());
        methods.method(method, newArguments, (arguments, call) -> CompletableFuture.completedFuture(answer.present));
        methods.method(PRIME + method, newResult, (primed, call) -> {
            answer.present = primed;
            return CompletableFuture.completedFuture(new Discovery.deregister_result());
        });
    }

    /** A method's current response. */
    private static final class Answer<R> {

        private volatile R present;

        Answer(R present) {
            this.present = present;
        }
    }
}
