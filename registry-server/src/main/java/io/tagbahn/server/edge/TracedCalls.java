// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge;

import io.tagbahn.rpc.RpcService;
import io.tagbahn.server.trace.Span;
import io.tagbahn.server.trace.Tracing;
import io.tagbahn.wire.WireContext;
import io.tagbahn.wire.WireErrors;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.thrift.TBase;
import org.jspecify.annotations.Nullable;

/** Adds tracing to Thrift methods: each call becomes a span of the trace named in its arguments. */
public final class TracedCalls {

    private TracedCalls() {}

    /** Traces public methods. A sample of the calls without a trace parent start a new trace. */
    public static RpcService ofClients(RpcService methods, Tracing tracing) {
        return methods.intercepted(name -> new Beginner(tracing, name, true));
    }

    /** Traces calls between nodes. They continue traces but never start one. */
    public static RpcService ofNodes(RpcService methods, Tracing tracing) {
        return methods.intercepted(name -> new Beginner(tracing, "peer " + name, false));
    }

    private record Beginner(Tracing tracing, String name, boolean beginsTraces) implements RpcService.CallInterceptor {

        @Override
        public <R extends TBase<?, ?>> CompletionStage<R> begin(
                TBase<?, ?> arguments, Supplier<CompletionStage<R>> call) {
            Optional<String> parent = WireContext.traceParent(arguments);
            Span span = parent.isPresent() || beginsTraces ? tracing.startServerSpan(name, parent) : null;
            if (span == null) {
                return call.get();
            }
            CompletionStage<R> response;
            try {
                response = Span.within(span, call);
            } catch (RuntimeException e) {
                span.end(e);
                throw e;
            }
            return response.whenComplete((result, error) -> span.end(failure(result, error)));
        }

        private static @Nullable Throwable failure(@Nullable TBase<?, ?> result, @Nullable Throwable error) {
            return error != null || result == null
                    ? error
                    : WireErrors.error(result).orElse(null);
        }
    }
}
