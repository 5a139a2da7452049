// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.thrift;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.Origin;
import io.tagbahn.model.Overloaded;
import io.tagbahn.net.LoopTimes;
import io.tagbahn.net.UnsentResponses;
import io.tagbahn.rpc.AdmissionHook;
import io.tagbahn.rpc.EncodedResponse;
import io.tagbahn.rpc.RpcCall;
import io.tagbahn.server.edge.AdmissionController;
import io.tagbahn.server.edge.Operation;
import io.tagbahn.wire.WireContext;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Applies admission control to Thrift calls. A shed call gets the {@code Overloaded} exception of its method. */
public final class ThriftAdmission implements AdmissionHook {

    /** Renewals and withdrawals must work whatever other requests hold, and long polls have their own limit. */
    private static final Set<Operation> EXEMPT_FROM_MEMORY = Set.of(
            Operation.HEARTBEAT,
            Operation.DEREGISTER,
            Operation.SET_STATUS,
            Operation.SET_WEIGHT,
            Operation.WATCH,
            Operation.CATALOG);

    /** The calls that change nothing and may have a large response, which can therefore be refused after they have run. */
    private static final Set<Operation> LARGE_READS = EnumSet.of(
            Operation.DISCOVER,
            Operation.TAG_DISCOVER,
            Operation.SEMANTIC_DISCOVER,
            Operation.QUERY,
            Operation.SELECT,
            Operation.SERVICE_NAMES,
            Operation.CATALOG,
            Operation.CONCEPTS,
            Operation.GET_ONTOLOGY,
            Operation.TO_TAGS,
            Operation.FIND_WITHDRAWN,
            Operation.LIST_SERVICES,
            Operation.LIST_INSTANCES,
            Operation.LIST_CALLERS,
            Operation.LIST_OVERRIDES,
            Operation.LIST_PERSISTENT,
            Operation.EXPORT_ADMIN_STATE,
            Operation.EXPORT_CONCEPT_HISTORY);

    private final AdmissionController controller;
    private final UnsentResponses unsent;

    public ThriftAdmission(AdmissionController controller, UnsentResponses unsent) {
        this.controller = controller;
        this.unsent = unsent;
    }

    @Override
    public UnsentResponses unsentResponses() {
        return unsent;
    }

    @Override
    public boolean isWatch(String method) {
        return Operation.WATCH.thriftMethod().orElseThrow().equals(method);
    }

    @Override
    public Optional<EncodedResponse> noRoomResponse(String method) {
        return OverloadResponses.of(method)
                .filter(methodResponses -> LARGE_READS.contains(methodResponses.operation()))
                .map(OverloadResponses::noRoom);
    }

    @Override
    public PerLoop forLoop(LoopTimes times) {
        return new LoopHook(controller.newGate(times));
    }

    /**
     * Returns the context to execute the call with.
     *
     * @throws Overloaded see {@link AdmissionController#admitted}
     */
    CallContext admit(io.tagbahn.thrift.@Nullable CallContext wire, RpcCall call) {
        CallContext context = controller.admitted(WireContext.fromWire(wire), call.arrivedNanos(), call.peer());
        return context.background() ? context : context.withOrigin(Origin.of(Origin.Api.THRIFT, call.peer()));
    }

    /** Like {@link #admit}, and adds the caller's address for the audit log. */
    CallContext admitWithAddress(io.tagbahn.thrift.@Nullable CallContext wire, RpcCall call) {
        return admit(wire, call).withFrom(AdmissionController.formatAddress(call.peer()));
    }

    private record LoopHook(AdmissionController.LoopGate loop) implements PerLoop {

        @Override
        public Optional<EncodedResponse> reject(String method, long waitedNanos, long nowNanos) {
            Optional<OverloadResponses> responses = OverloadResponses.of(method);
            if (responses.isEmpty()) {
                return Optional.empty();
            }
            OverloadResponses methodResponses = responses.get();
            return loop.reject(methodResponses.operation(), waitedNanos, nowNanos)
                    .flatMap(rejection -> rejection.elsewhere()
                            ? methodResponses.elsewhere()
                            : methodResponses.later(rejection.waitMillis()));
        }

        @Override
        public Optional<EncodedResponse> outOfMemoryResponse(String method) {
            return OverloadResponses.of(method)
                    .filter(methodResponses -> !EXEMPT_FROM_MEMORY.contains(methodResponses.operation()))
                    .map(OverloadResponses::outOfMemory);
        }

        @Override
        public void onWait(String method) {
            OverloadResponses.of(method)
                    .filter(OverloadResponses::feedsConcurrencyLimit)
                    .ifPresent(methodResponses -> loop.waitStarted(methodResponses.criticality()));
        }

        @Override
        public void onComplete(String method, long tookNanos) {
            OverloadResponses.of(method)
                    .filter(OverloadResponses::feedsConcurrencyLimit)
                    .ifPresent(methodResponses -> loop.waitEnded(methodResponses.criticality(), tookNanos));
        }
    }
}
