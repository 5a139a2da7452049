// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.thrift;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.Overloaded;
import io.tagbahn.net.LoopTimes;
import io.tagbahn.rpc.AdmissionHook;
import io.tagbahn.rpc.EncodedResponse;
import io.tagbahn.rpc.RpcCall;
import io.tagbahn.server.edge.AdmissionController;
import io.tagbahn.wire.WireContext;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Applies admission control to Thrift calls. A shed call gets the {@code Overloaded} exception of its method. */
public final class ThriftAdmission implements AdmissionHook {

    private final AdmissionController front;

    public ThriftAdmission(AdmissionController front) {
        this.front = front;
    }

    @Override
    public PerLoop forLoop(LoopTimes times) {
        return front.at(times).<PerLoop>map(LoopGate::new).orElse(PerLoop.OPEN);
    }

    /**
     * Returns the context to execute the call with.
     *
     * @throws Overloaded see {@link AdmissionController#admitted}
     */
    CallContext admitted(io.tagbahn.thrift.@Nullable CallContext wire, RpcCall call) {
        return front.admitted(WireContext.fromWire(wire), call.arrivedNanos(), call.peer());
    }

    /** Like {@link #admitted}, and adds the caller's address for the audit log. */
    CallContext operating(io.tagbahn.thrift.@Nullable CallContext wire, RpcCall call) {
        return admitted(wire, call).withFrom(AdmissionController.shown(call.peer()));
    }

    private record LoopGate(AdmissionController.LoopDoor loop) implements PerLoop {

        @Override
        public Optional<EncodedResponse> reject(String method, long waitedNanos, long nowNanos) {
            Optional<OverloadResponses> refusals = OverloadResponses.of(method);
            if (refusals.isEmpty()) {
                return Optional.empty();
            }
            OverloadResponses of = refusals.get();
            return loop.refusal(of.criticality(), waitedNanos, nowNanos)
                    .flatMap(refused -> refused.elsewhere() ? of.elsewhere() : of.later(refused.waitMillis()));
        }

        @Override
        public void onWait(String method) {
            OverloadResponses.of(method)
                    .filter(OverloadResponses::feedsConcurrencyLimit)
                    .ifPresent(of -> loop.waits(of.criticality()));
        }

        @Override
        public void onComplete(String method, long tookNanos) {
            OverloadResponses.of(method)
                    .filter(OverloadResponses::feedsConcurrencyLimit)
                    .ifPresent(of -> loop.answered(of.criticality(), tookNanos));
        }
    }
}
