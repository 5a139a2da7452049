// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.thrift;

import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.rpc.RpcCall;
import io.tagbahn.rpc.RpcService;
import io.tagbahn.server.edge.CallMeters;
import io.tagbahn.server.edge.CallMeters.Outcome;
import io.tagbahn.wire.WireErrors;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.thrift.TBase;
import org.apache.thrift.TFieldIdEnum;
import org.jspecify.annotations.Nullable;

/** Counts and times the calls of one method, from the moment each was read. */
public final class ThriftMeter implements RpcService.CallListener {

    /** The field id of the return value in every generated result struct. */
    private static final short SUCCESS = 0;

    private static final String PROTOCOL = "thrift";

    private final CallMeters meters;
    private final CallMeters.Meter meter;
    private final LongSupplier ticker;

    private ThriftMeter(CallMeters meters, String method, LongSupplier ticker) {
        this.meters = meters;
        this.meter = meters.of(PROTOCOL, method);
        this.ticker = ticker;
    }

    /**
     * Adds a meter to each method of a service.
     *
     * @param ticker the time source of the arrival timestamps
     */
    public static RpcService metered(RpcService service, CallMeters meters, LongSupplier ticker) {
        return service.observed(method -> new ThriftMeter(meters, method, ticker));
    }

    @Override
    public void ended(@Nullable TBase<?, ?> result, RpcCall call) {
        meter.ended(result == null ? Outcome.FAILED : outcome(result), ticker.getAsLong() - call.arrivedNanos());
    }

    private <F extends TFieldIdEnum, R extends TBase<R, F>> Outcome outcome(TBase<?, ?> any) {
        @SuppressWarnings("unchecked") // every generated struct is a TBase of its own type
        R result = (R) any;
        F success = result.fieldForId(SUCCESS);
        if (success != null && result.isSet(success)) {
            return Outcome.OK;
        }
        Optional<RegistryException> error = WireErrors.error(result);
        if (error.isPresent() && error.get() instanceof Overloaded overloaded) {
            meters.signalled(overloaded.signal());
        }
        return error.map(Outcome::of).orElse(Outcome.OK);
    }
}
