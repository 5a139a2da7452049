// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.thrift;

import io.tagbahn.model.Criticality;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Signal;
import io.tagbahn.rpc.EncodedResponse;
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

/** The answers to refused calls, which lie ready for each method that may be refused, and how much each matters. */
final class OverloadResponses {

    /** Waits that are told, in milliseconds: few, so that their answers can lie ready. */
    private static final long[] WAITS_MILLIS = {100, 200, 500, 1_000, 2_000, 5_000};

    private static final String WHY = "more calls come than this node can answer; nothing was done";

    private static final Map<String, OverloadResponses> BY_METHOD = byMethod();

    private final Criticality criticality;
    private final boolean feedsConcurrencyLimit;
    private final Optional<EncodedResponse> elsewhere;
    private final List<Optional<EncodedResponse>> later = new ArrayList<>();

    private <R extends TBase<R, F>, F extends TFieldIdEnum> OverloadResponses(Operation operation, Supplier<R> result) {
        this.criticality = operation.criticality().orElseThrow();
        this.feedsConcurrencyLimit = operation.feedsConcurrencyLimit();
        this.elsewhere = ready(result, Signal.TRY_ELSEWHERE, Optional.empty());
        for (long millis : WAITS_MILLIS) {
            later.add(ready(result, Signal.RETRY_AFTER, Optional.of(Duration.ofMillis(millis))));
        }
    }

    private static <R extends TBase<R, F>, F extends TFieldIdEnum> Optional<EncodedResponse> ready(
            Supplier<R> result, Signal signal, Optional<Duration> retryAfter) {
        R empty = result.get();
        return Optional.of(new EncodedResponse(WireErrors.fail(empty, new Overloaded(WHY, signal, retryAfter))
                .orElseThrow(() -> new IllegalArgumentException(empty + " declares no Overloaded"))));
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
                    .getConstructor()
                    .newInstance();
            return new OverloadResponses(operation, empty::deepCopy);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the IDL has no method " + method, e);
        }
    }

    /** Those of a method; absent where it is never refused, as the one that tells a node's status. */
    static Optional<OverloadResponses> of(String method) {
        return Optional.ofNullable(BY_METHOD.get(method));
    }

    /** How much its calls matter, before anything is known of the single call. */
    Criticality criticality() {
        return criticality;
    }

    /** Whether how long its calls take tells how busy other nodes are: not where they are long, or wait for a change. */
    boolean feedsConcurrencyLimit() {
        return feedsConcurrencyLimit;
    }

    /** Sends the caller to another node. */
    Optional<EncodedResponse> elsewhere() {
        return elsewhere;
    }

    /** Has the caller wait for this long, or a little longer. */
    Optional<EncodedResponse> later(double millis) {
        for (int i = 0; i < WAITS_MILLIS.length; i++) {
            if (millis <= WAITS_MILLIS[i]) {
                return later.get(i);
            }
        }
        return later.get(WAITS_MILLIS.length - 1);
    }
}
