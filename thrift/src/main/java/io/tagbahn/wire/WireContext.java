// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.wire;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.CallerKind;
import io.tagbahn.model.Criticality;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.thrift.peer.Caller;
import java.time.Duration;
import java.util.Optional;
import org.apache.thrift.TBase;
import org.apache.thrift.TFieldIdEnum;
import org.jspecify.annotations.Nullable;

/** Maps {@link CallContext} to and from its Thrift type. */
public final class WireContext {

    /** The highest field id of any struct that contains a context. */
    private static final int FIELD_IDS_MAX = 32;

    private WireContext() {}

    /** @throws InvalidArgument with a field under {@code context} */
    public static CallContext fromWire(io.tagbahn.thrift.@Nullable CallContext wire) {
        if (wire == null) {
            return CallContext.NONE;
        }
        try {
            return new CallContext(
                    wire.isSetDeadlineMillis()
                            ? Optional.of(Duration.ofMillis(wire.getDeadlineMillis()))
                            : Optional.empty(),
                    fromWire(wire.getCriticality()),
                    Optional.ofNullable(wire.getCaller()),
                    Optional.ofNullable(wire.getTraceParent()),
                    Optional.ofNullable(wire.getToken()),
                    wire.isSetAttempt() ? wire.getAttempt() : 0,
                    Optional.empty(),
                    Optional.ofNullable(wire.getNs()).map(Namespace::new),
                    !wire.isSetFallback() || wire.isFallback(),
                    wire.isStale(),
                    fromWire(wire.getCallerKind()),
                    Optional.empty(),
                    wire.isBackground());
        } catch (InvalidArgument e) {
            throw e.within("context");
        }
    }

    /** Finds the trace parent at any depth in the arguments of a public or node-to-node call. */
    public static Optional<String> traceParent(TBase<?, ?> arguments) {
        if (arguments instanceof io.tagbahn.thrift.CallContext context) {
            return Optional.ofNullable(context.getTraceParent());
        } else if (arguments instanceof Caller caller) {
            return Optional.ofNullable(caller.getTraceParent());
        }
        return within(arguments);
    }

    private static <T extends TBase<T, F>, F extends TFieldIdEnum> Optional<String> within(TBase<T, F> struct) {
        for (int id = 1; id <= FIELD_IDS_MAX; id++) {
            F field = struct.fieldForId(id);
            if (field != null && struct.isSet(field) && struct.getFieldValue(field) instanceof TBase<?, ?> inner) {
                Optional<String> found = traceParent(inner);
                if (found.isPresent()) {
                    return found;
                }
            }
        }
        return Optional.empty();
    }

    public static io.tagbahn.thrift.CallContext toWire(CallContext context) {
        io.tagbahn.thrift.CallContext wire = new io.tagbahn.thrift.CallContext();
        context.deadline().ifPresent(remaining -> wire.setDeadlineMillis(remaining.toMillis()));
        wire.setCriticality(
                switch (context.criticality()) {
                    case SHEDDABLE -> io.tagbahn.thrift.Criticality.SHEDDABLE;
                    case NORMAL -> io.tagbahn.thrift.Criticality.NORMAL;
                    case CRITICAL -> io.tagbahn.thrift.Criticality.CRITICAL;
                });
        context.caller().ifPresent(wire::setCaller);
        context.traceParent().ifPresent(wire::setTraceParent);
        context.token().ifPresent(wire::setToken);
        if (context.attempt() > 0) {
            wire.setAttempt(context.attempt());
        }
        context.namespace().ifPresent(namespace -> wire.setNs(namespace.name()));
        if (!context.fallback()) {
            wire.setFallback(false);
        }
        if (context.background()) {
            wire.setBackground(true);
        }
        if (context.stale()) {
            wire.setStale(true);
        }
        if (context.callerKind() != CallerKind.CONFIGURED) {
            wire.setCallerKind(
                    io.tagbahn.thrift.CallerKind.valueOf(context.callerKind().name()));
        }
        return wire;
    }

    private static CallerKind fromWire(io.tagbahn.thrift.@Nullable CallerKind wire) {
        return wire == null ? CallerKind.CONFIGURED : CallerKind.valueOf(wire.name());
    }

    private static Criticality fromWire(io.tagbahn.thrift.@Nullable Criticality wire) {
        if (wire == null) {
            return Criticality.NORMAL;
        }
        return switch (wire) {
            case SHEDDABLE -> Criticality.SHEDDABLE;
            case NORMAL -> Criticality.NORMAL;
            case CRITICAL -> Criticality.CRITICAL;
        };
    }
}
