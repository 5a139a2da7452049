// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.thrift;

import io.tagbahn.model.Criticality;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Signal;
import io.tagbahn.rpc.EncodedResponse;
import io.tagbahn.server.edge.AdmissionController;
import io.tagbahn.server.edge.Operation;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.Registry;
import io.tagbahn.wire.WireErrors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.thrift.TBase;
import org.apache.thrift.TFieldIdEnum;

/** The pre-encoded overload responses of one Thrift method, so that shedding a request costs almost nothing. */
final class OverloadResponses {

    /** The possible retry delays. They are few, so that each response can be encoded in advance. */
    private static final long[] WAITS_MILLIS = {100, 200, 500, 1_000, 2_000, 5_000};

    private static final String MESSAGE = AdmissionController.OVERLOADED_MESSAGE;

    private static final String MEMORY_MESSAGE =
            "large requests in progress have reached their limit of memory on this node, and this one was not executed; retry,"
                    + " or raise the heap with -Xmx, or rpc.inbound-bytes";

    private static final String NO_ROOM_MESSAGE =
            "responses that clients have not read have reached their limit of memory on this node; retry,"
                    + " or raise the heap with -Xmx, or http.outbound-bytes";

    private static final Map<String, OverloadResponses> BY_METHOD = byMethod();

    private final Operation operation;
    private final Optional<EncodedResponse> elsewhere;
    private final EncodedResponse outOfMemory;
    private final EncodedResponse noRoom;
    private final List<Optional<EncodedResponse>> later = new ArrayList<>();

    private <R extends TBase<R, F>, F extends TFieldIdEnum> OverloadResponses(Operation operation, Supplier<R> result) {
        this.operation = operation;
        this.elsewhere = response(result, MESSAGE, Signal.TRY_ELSEWHERE, Optional.empty());
        this.outOfMemory = response(
                        result, MEMORY_MESSAGE, Signal.RETRY_AFTER, Optional.of(Duration.ofMillis(WAITS_MILLIS[0])))
                .orElseThrow();
        this.noRoom = response(
                        result, NO_ROOM_MESSAGE, Signal.RETRY_AFTER, Optional.of(Duration.ofMillis(WAITS_MILLIS[0])))
                .orElseThrow();
        for (long millis : WAITS_MILLIS) {
            later.add(response(result, MESSAGE, Signal.RETRY_AFTER, Optional.of(Duration.ofMillis(millis))));
        }
    }

    private static <R extends TBase<R, F>, F extends TFieldIdEnum> Optional<EncodedResponse> response(
            Supplier<R> result, String message, Signal signal, Optional<Duration> retryAfter) {
        R empty = result.get();
        return Optional.of(new EncodedResponse(WireErrors.fail(empty, new Overloaded(message, signal, retryAfter))
                .orElseThrow(() -> new IllegalArgumentException(empty + " does not declare Overloaded"))));
    }

    private static Map<String, OverloadResponses> byMethod() {
        Map<String, OverloadResponses> all = new HashMap<>();
        for (Operation operation : Operation.values()) {
            if (operation.criticality().isPresent()) {
                operation.thriftMethod().ifPresent(method -> all.put(method, encode(operation, method)));
            }
        }
        return all;
    }

    private static <R extends TBase<R, F>, F extends TFieldIdEnum> OverloadResponses encode(
            Operation operation, String method) {
        // The Thrift compiler nests METHOD_result in the class of the service that declares the method.
        Class<?> service = operation == Operation.REGISTER ? Registry.class : Discovery.class;
        try {
            @SuppressWarnings("unchecked") // every generated struct is a TBase of its own type
            R empty = (R) Class.forName(service.getName() + "$" + method + "_result")
                    .asSubclass(TBase.class)
                    .getConstructor()
                    .newInstance();
            return new OverloadResponses(operation, empty::deepCopy);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the IDL has no method " + method, e);
        }
    }

    /** Returns the responses of a method, or empty if it is never shed. */
    static Optional<OverloadResponses> of(String method) {
        return Optional.ofNullable(BY_METHOD.get(method));
    }

    Operation operation() {
        return operation;
    }

    Criticality criticality() {
        return operation.criticality().orElseThrow();
    }

    boolean feedsConcurrencyLimit() {
        return operation.feedsConcurrencyLimit();
    }

    /** Returns the response that redirects the caller to another node. */
    Optional<EncodedResponse> elsewhere() {
        return elsewhere;
    }

    EncodedResponse outOfMemory() {
        return outOfMemory;
    }

    EncodedResponse noRoom() {
        return noRoom;
    }

    /** Returns the response with the shortest retry delay of at least {@code millis}, capped at the longest delay. */
    Optional<EncodedResponse> later(double millis) {
        for (int i = 0; i < WAITS_MILLIS.length; i++) {
            if (millis <= WAITS_MILLIS[i]) {
                return later.get(i);
            }
        }
        return later.get(WAITS_MILLIS.length - 1);
    }
}
