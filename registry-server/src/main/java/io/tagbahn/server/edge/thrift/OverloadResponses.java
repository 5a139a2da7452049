// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.thrift;

import io.tagbahn.model.Criticality;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Signal;
import io.tagbahn.rpc.EncodedResponse;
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
    private final boolean isQuick;
    private final Optional<EncodedResponse> elsewhere;
    private final List<Optional<EncodedResponse>> later = new ArrayList<>();

    private <R extends TBase<R, F>, F extends TFieldIdEnum> OverloadResponses(
            Criticality criticality, boolean isQuick, Supplier<R> result) {
        this.criticality = criticality;
        this.isQuick = isQuick;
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
        Criticality leases = Criticality.CRITICAL;
        all.put("register", new OverloadResponses(leases, true, Registry.register_result::new));
        all.put("advertise", new OverloadResponses(leases, true, Discovery.advertise_result::new));
        all.put("heartbeat", new OverloadResponses(leases, true, Discovery.heartbeat_result::new));
        all.put("deregister", new OverloadResponses(leases, true, Discovery.deregister_result::new));
        all.put("setStatus", new OverloadResponses(leases, true, Discovery.setStatus_result::new));
        all.put("createToken", new OverloadResponses(leases, true, Discovery.createToken_result::new));
        all.put("revokeToken", new OverloadResponses(leases, true, Discovery.revokeToken_result::new));
        Criticality usual = Criticality.NORMAL;
        all.put("listTokens", new OverloadResponses(usual, false, Discovery.listTokens_result::new));
        all.put("discover", new OverloadResponses(usual, true, Discovery.discover_result::new));
        all.put("tagDiscover", new OverloadResponses(usual, true, Discovery.tagDiscover_result::new));
        all.put("owners", new OverloadResponses(usual, true, Discovery.owners_result::new));
        all.put("members", new OverloadResponses(usual, true, Discovery.members_result::new));
        all.put("getOntology", new OverloadResponses(usual, false, Discovery.getOntology_result::new));
        all.put("listOntologies", new OverloadResponses(usual, false, Discovery.listOntologies_result::new));
        all.put("putOntology", new OverloadResponses(usual, false, Discovery.putOntology_result::new));
        all.put("removeOntology", new OverloadResponses(usual, false, Discovery.removeOntology_result::new));
        Criticality first = Criticality.SHEDDABLE;
        all.put("serviceNames", new OverloadResponses(first, false, Discovery.serviceNames_result::new));
        all.put("semanticDiscover", new OverloadResponses(first, false, Discovery.semanticDiscover_result::new));
        all.put("catalog", new OverloadResponses(first, false, Discovery.catalog_result::new));
        all.put("watch", new OverloadResponses(first, false, Discovery.watch_result::new));
        return all;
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
    boolean isQuick() {
        return isQuick;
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
